package clientconn

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"
)

// halfClosable is one end of a pipe that pretends to close only its sending side.
type halfClosable struct{ net.Conn }

func (halfClosable) CloseWrite() error { return nil }

func TestConn_CloseWaitsForASlowClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		c := &Conn{Conn: halfClosable{server}, listener: &Listener{}}
		SetUnread(c, true)
		go c.Close() //nolint:errcheck // the client's writes check the outcome
		for range 3 {
			time.Sleep(lingerTime / 4)
			if _, err := io.WriteString(client, "the rest of a request"); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(lingerTime)
		if _, err := io.WriteString(client, "too late"); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("writing after the linger time: got %v, want io.ErrClosedPipe", err)
		}
	})
}

// newClient returns both ends of a connection on which the server waits for the first request.
func newClient(t *testing.T) (client net.Conn, server *Conn) {
	client, conn := net.Pipe()
	server = &Conn{Conn: conn, listener: &Listener{}}
	StateChanged(server, fasthttp.StateNew)
	if err := server.SetReadDeadline(time.Now().Add(RequestTimeout)); err != nil { // as fasthttp does
		t.Fatal(err)
	}
	return client, server
}

func TestConn_FirstRequestMayArriveLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := newClient(t)
		go func() {
			time.Sleep(IdleTimeout - time.Second)
			_, _ = io.WriteString(client, "GET ") // the rest never comes
		}()
		got, err := io.ReadAll(server)
		if string(got) != "GET " || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("reading a late, partial request: got %q, %v; want its first bytes and a timeout", got, err)
		}
	})
}

func TestConn_SilentClientGetsNoResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, server := newClient(t)
		if got, err := io.ReadAll(server); len(got) > 0 || err != nil { // on io.EOF, fasthttp doesn't respond
			t.Errorf("reading from a silent client: got %q, %v; want no data and a clean EOF", got, err)
		}
	})
}

func TestNoteResponse_ReportsBusyOnlyForCloselySpacedResponses(t *testing.T) {
	now := clock() + int64(time.Hour)
	noteResponse(now)
	for _, gap := range []time.Duration{busyGap / 2, 5 * time.Millisecond, busyGap / 2} {
		now += int64(gap)
		if got, want := noteResponse(now), gap < busyGap; got != want {
			t.Errorf("a response %v after the last one: busy is %t, want %t", gap, got, want)
		}
	}
}
