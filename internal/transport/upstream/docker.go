package upstream

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// dockerDNS is the address of Docker's name server inside a container.
const dockerDNS = "127.0.0.11:53"

// containerLookupTimeout limits a lookup of a container's name. Docker resolves a running container's name itself. It
// forwards the name of a stopped one to other servers, which may never respond.
const containerLookupTimeout = time.Second

// confirmContainer returns an error if a new connection to i may have reached another container. Docker gives a stopped
// container's address to the next one that starts. A lookup before the dial isn't enough, because a retransmitted SYN
// can reach the new container.
func (p *Pool) confirmContainer(ctx context.Context, i *instance) error {
	if !i.isContainer.Load() {
		return nil
	}

	name, _ := p.url.split(i.host)
	address := netip.MustParseAddrPort(i.address).Addr() // the pool built it from an IP address and a valid port
	family := "ip6"
	if address.Is4() {
		family = "ip4"
	}

	ctx, cancel := context.WithTimeout(ctx, containerLookupTimeout)
	defer cancel()
	// Root the name. With ndots above 0, the resolver would try the search domains first, which Docker only forwards.
	found, err := p.lookUp(ctx, family, strings.TrimSuffix(name, ".")+".")

	switch {
	case found.isDockerDown: // containers can outlive the daemon, and none starts without it
		return nil
	case slices.ContainsFunc(found.addresses, func(other netip.Addr) bool { return other.Unmap() == address }):
		return nil
	case errors.Is(ctx.Err(), context.Canceled):
		return ctx.Err()
	case err == nil:
		err = &net.DNSError{Name: name, Server: dockerDNS, Err: "the container no longer has the address " + address.String()}
	}

	p.dropContainer(i, err)
	return err
}

// dropContainer forgets an address that Docker didn't confirm.
func (p *Pool) dropContainer(i *instance, cause error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	i.removed = true
	p.deleteRemoved()
	p.lookupErr = cause
	p.containerDroppedAt = time.Now()
}

// awaitsContainer reports whether a container lost its address so recently that it may be restarting. The caller must
// hold p.mu.
func (p *Pool) awaitsContainer() bool { return time.Since(p.containerDroppedAt) < restartTime }
