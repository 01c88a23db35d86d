package lockbench

import (
	"bytes"
	"io"
	"net"
	"testing"
	"time"
)

// delayed returns an address that forwards requests to addr after a delay. As on a real long-distance link, many requests
// can be in flight concurrently.
func delayed(t *testing.T, addr string, delay time.Duration) string {
	if delay == 0 {
		return addr
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(client, addr, delay)
		}
	}()
	return listener.Addr().String()
}

func relay(client net.Conn, addr string, delay time.Duration) {
	defer client.Close()                 //nolint:errcheck // nothing is left to send
	server, err := net.Dial("tcp", addr) //nolint:noctx // connects at once
	if err != nil {
		return
	}
	requests := make(delayQueue, 1024)
	go func() {
		_, _ = io.Copy(requests, client)
		close(requests)
	}()
	go func() {
		for p := range requests {
			time.Sleep(delay - time.Since(p.sent))
			_, _ = server.Write(p.data) // an error also ends the copy below
		}
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

type delayQueue chan packet

type packet struct {
	data []byte
	sent time.Time
}

func (c delayQueue) Write(data []byte) (int, error) {
	c <- packet{bytes.Clone(data), time.Now()}
	return len(data), nil
}
