package connections

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
)

// wire forwards connections to a server until it starts to drop packets, as a broken network does. Neither side then
// learns that the other is gone.
type wire struct {
	listener   net.Listener
	isDropping atomic.Bool

	mu               sync.Mutex
	clients, servers []net.Conn
}

func startWire(t *testing.T, server string) *wire {
	var config net.ListenConfig
	config.SetMultipathTCP(false) // MPTCP sockets don't support filters
	listener, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)

	w := &wire{listener: listener}
	t.Cleanup(w.close)
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			to, err := new(net.Dialer).DialContext(t.Context(), "tcp", server)
			if err != nil {
				_ = client.Close()
				continue
			}
			w.connect(client, to)
		}
	}()
	return w
}

func (w *wire) connect(client, server net.Conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.clients = append(w.clients, client)
	w.servers = append(w.servers, server)
	go w.forward(client, server)
	go w.forward(server, client)
}

func (w *wire) forward(to, from net.Conn) {
	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		if w.isDropping.Load() {
			_, _ = io.Copy(io.Discard, from)
			return
		}
		if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
			_ = to.Close()
			return
		}
	}
}

// drop drops all further packets, on both new and open connections.
func (w *wire) drop(t *testing.T) {
	w.isDropping.Store(true)
	must(t, dropPackets(w.listener, true))

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, client := range w.clients {
		_ = dropPackets(client, true) // fails only for a closed connection
	}
}

func (w *wire) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	_ = w.listener.Close()
	for i := range w.clients {
		_ = w.clients[i].Close()
		_ = w.servers[i].Close()
	}
}
