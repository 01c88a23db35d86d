package redistest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

// Proxy forwards connections to a server. It can cut connections and delay replies.
type Proxy struct {
	Addr     string
	upstream atomic.Pointer[string]

	requests, replies atomic.Pointer[fault]

	mu       sync.Mutex
	listener net.Listener // nil while stopped
	conns    []net.Conn
}

// fault is a one-time failure, triggered by the first read that contains word.
type fault struct {
	word  []byte
	delay time.Duration // how long to delay the data; if 0, drop it and close the connection

	onReply *fault // fault for the next reply on the same connection; if set, the request is forwarded as usual
}

// StartProxy starts a proxy for the server at upstream, which may still be down.
func StartProxy(t testing.TB, upstream string) *Proxy {
	t.Helper()
	p := &Proxy{Addr: FreeAddr(t)}
	p.MoveTo(upstream)
	t.Cleanup(p.Stop)
	p.Resume(t)
	return p
}

// URL returns the URL for the gateway.
func (p *Proxy) URL() string { return "redis://" + p.Addr }

// Stop closes all connections and refuses new ones.
func (p *Proxy) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.listener != nil {
		_ = p.listener.Close()
	}
	for _, conn := range p.conns {
		_ = conn.Close()
	}
	p.listener = nil
	p.conns = nil
}

// Resume accepts connections again after Stop.
func (p *Proxy) Resume(t testing.TB) {
	t.Helper()

	// Retry while the port is in use. If another test is starting a child process, the child can inherit the old
	// listener and briefly keep the port open.
	var listener net.Listener
	var err error
	testkit.Await(false, func() bool {
		listener, err = net.Listen("tcp", p.Addr)
		return errors.Is(err, syscall.EADDRINUSE)
	})
	if err != nil {
		t.Fatal(err)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.listener = listener
	go p.accept(listener)
}

// MoveTo directs new connections to another server. Existing connections stop responding, as they would if the address
// moved to another machine.
func (p *Proxy) MoveTo(upstream string) { p.upstream.Store(&upstream) }

// CutReply drops the next reply that contains word and closes its connection. Other
// connections are not affected.
func (p *Proxy) CutReply(word string) { p.set(nil, &fault{word: []byte(word)}) }

// CutRequest drops the next request that contains word, and closes its connection.
func (p *Proxy) CutRequest(word string) { p.set(&fault{word: []byte(word)}, nil) }

// DelayReply delays the next reply that contains word.
func (p *Proxy) DelayReply(word string, delay time.Duration) {
	p.set(nil, &fault{word: []byte(word), delay: delay})
}

// DelayReplyTo delays the reply to the next request that contains word. Unlike DelayReply, it can single out a
// client's acquire from the gateway's own probes, whose replies look the same.
func (p *Proxy) DelayReplyTo(word string, delay time.Duration) {
	p.set(&fault{word: []byte(word), onReply: &fault{delay: delay}}, nil)
}

func (p *Proxy) set(requests, replies *fault) {
	p.requests.Store(requests)
	p.replies.Store(replies)
}

func (p *Proxy) accept(listener net.Listener) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return // the proxy was stopped
		}

		upstream := p.upstream.Load()
		server, err := (&net.Dialer{}).DialContext(context.Background(), "tcp", *upstream)
		if err != nil {
			_ = client.Close()
			continue
		}

		p.mu.Lock()
		if p.listener == listener {
			p.conns = append(p.conns, client, server)
		} else { // the proxy was stopped in the meantime
			_ = client.Close()
			_ = server.Close()
		}
		p.mu.Unlock()

		hasMoved := func() bool { return p.upstream.Load() != upstream }
		forRequest, forReply := p.connectionFaults()
		go forward(server, client, forRequest, hasMoved)
		go forward(client, server, forReply, hasMoved)
	}
}

// connectionFaults returns two functions for one connection. Each returns the fault that some data triggers, or nil.
func (p *Proxy) connectionFaults() (forRequest, forReply func(data []byte) *fault) {
	var onReply atomic.Pointer[fault]

	forRequest = func(data []byte) *fault {
		f := take(&p.requests, data)
		if f != nil && f.onReply != nil {
			onReply.Store(f.onReply)
			return nil
		}
		return f
	}
	forReply = func(data []byte) *fault {
		if f := take(&onReply, data); f != nil {
			return f
		}
		return take(&p.replies, data)
	}
	return forRequest, forReply
}

// take removes and returns the pending fault if data triggers it.
func take(pending *atomic.Pointer[fault], data []byte) *fault {
	if f := pending.Load(); f != nil && bytes.Contains(data, f.word) && pending.CompareAndSwap(f, nil) {
		return f
	}
	return nil
}

// forward copies data until either side closes its connection, or a fault does.
func forward(to, from net.Conn, faultFor func(data []byte) *fault, hasMoved func() bool) {
	defer to.Close()   //nolint:errcheck // may be closed already
	defer from.Close() //nolint:errcheck // may be closed already

	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		if hasMoved() {
			_, _ = io.Copy(io.Discard, to) // discard data until that side closes the connection, or the proxy stops
			return
		}
		if err != nil {
			return
		}

		if f := faultFor(buffer[:n]); f != nil {
			if f.delay == 0 {
				return
			}
			time.Sleep(f.delay)
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}
