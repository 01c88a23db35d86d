package connections

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/project-locks/gateway/internal/wait"
)

// record is the outcome of a DNS lookup of the gateway's name.
type record int

const (
	toA record = iota
	toB
	toBoth
	lateToB // resolves to B after lateLookup
	unknown
	hangs // the name servers don't respond. A full thread pool has the same effect in Node
)

const lateLookup = 12 * time.Second

var addresses = map[record][]string{toA: {addressA}, toB: {addressB}, toBoth: {addressA, addressB}, lateToB: {addressB}}

func (n *network) setName(r record) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.name = r
}

func (n *network) currentName() record {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.name
}

// firstLookupTime returns when the name was first looked up.
func (n *network) firstLookupTime() time.Time {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.firstLookup
}

// lookUp returns the addresses for the gateway's name, or none if the name is unknown.
func (n *network) lookUp() []string {
	n.mu.Lock()
	if n.firstLookup.IsZero() {
		n.firstLookup = time.Now()
	}
	n.mu.Unlock()

	n.waitWhile(func() bool { return n.currentName() == hangs })
	r := n.currentName()
	if r == lateToB {
		wait.Sleep(n.t.Context(), lateLookup)
	}

	n.logEvent("DNS lookup returned %v", addresses[r])
	return addresses[r]
}

// serveAddresses responds to the stubs that replace getaddrinfo in the Node and Python workers.
func (n *network) serveAddresses(conn net.Conn) {
	fmt.Fprint(conn, strings.Join(n.lookUp(), " "))
}

// serveDNS responds to one query from Go's resolver.
func (n *network) serveDNS(conn net.Conn) {
	var size uint16
	if binary.Read(conn, binary.BigEndian, &size) != nil {
		return
	}
	query, err := io.ReadAll(io.LimitReader(conn, int64(size)))
	var message dnsmessage.Message
	if err != nil || message.Unpack(query) != nil {
		return
	}

	message.Response = true
	message.Authoritative = true
	if question := message.Questions[0]; question.Type == dnsmessage.TypeA {
		for _, address := range n.lookUp() {
			message.Answers = append(message.Answers, dnsmessage.Resource{
				Header: dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class},
				Body:   &dnsmessage.AResource{A: netip.MustParseAddr(address).As4()},
			})
		}
	}

	// An error here fails the lookup, which fails the scenario.
	response, _ := message.Pack()
	_ = binary.Write(conn, binary.BigEndian, uint16(len(response))) //nolint:gosec // it has two addresses at most
	_, _ = conn.Write(response)
}
