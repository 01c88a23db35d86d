package proxy

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/transport/upstream"
)

// chunkedBody is an exchange that reads a chunked body from a pipe, as a download does. So each write of the API is
// followed by a pause.
type chunkedBody struct {
	*exchange
	api net.Conn

	data, trailers string
	err            error
}

func readChunkedBody() *chunkedBody {
	api, conn := net.Pipe()
	x := &exchange{conn: &upstream.Conn{Conn: conn}, response: response{chunked: true, length: -1}, isSettled: true}
	x.readFrom(x.conn)
	x.openBody()

	b := &chunkedBody{exchange: x, api: api}
	go func() {
		for part := new(transferBuffer); b.err == nil; {
			x.awaitPart()
			var n int
			n, b.err = x.body.Read(part[:])
			b.data += string(part[:n])
		}

		trailers, _ := io.ReadAll(&x.reader)
		b.trailers = string(trailers)
	}()
	return b
}

// send returns when the exchange has dealt with the text.
func (b *chunkedBody) send(text string) {
	_, _ = io.WriteString(b.api, text)
	synctest.Wait()
}

func (b *chunkedBody) end() {
	_ = b.api.Close()
	synctest.Wait()
}

func chunkOf(size int) string { return fmt.Sprintf("%x\r\n%s\r\n", size, strings.Repeat("x", size)) }

func TestChunkedBody_MayPauseOrBreakOffAnywhere(t *testing.T) {
	const trailers = "Sum: 1\r\n\r\n"
	large := strings.Repeat("0123456789abcdef", idleReaderSize/16+1)
	chunks := fmt.Sprintf("2\r\nab\r\n%x;name=value\r\n%s\r\n1\r\nc\r\n0\r\n", len(large), large)
	whole := chunks + trailers

	synctest.Test(t, func(t *testing.T) {
		for at := range len(whole) {
			b := readChunkedBody()
			b.send(whole[:at])
			time.Sleep(2 * bulkIdleTimeout)
			b.send(whole[at:])
			b.end()
			if b.data != "ab"+large+"c" || b.trailers != trailers || !errors.Is(b.err, io.EOF) {
				t.Fatalf("a pause after byte %d gave %q, %v and the trailers %q, want all of it unchanged", at, b.data, b.err, b.trailers)
			}
		}

		for at := range len(chunks) {
			b := readChunkedBody()
			b.send(whole[:at])
			b.end()
			if b.body.isComplete || !errors.Is(b.err, io.ErrUnexpectedEOF) {
				t.Fatalf("an end after byte %d gave %v (complete: %t), want an unexpected end", at, b.err, b.body.isComplete)
			}
		}
	})
}

func TestChunkedBody_KeepsItsBufferOnlyWhileLargePartsArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := readChunkedBody()
		defer b.end()

		for _, step := range []struct {
			size  int
			pause time.Duration
			want  bool
		}{
			{100, 0, false},
			{4096, bulkIdleTimeout / 2, true},
			{4096, bulkIdleTimeout / 2, true},
			{4096, bulkIdleTimeout / 2, true},
			{100, 0, false},
			{4096, bulkIdleTimeout, false},
		} {
			b.send(chunkOf(step.size))
			time.Sleep(step.pause)
			synctest.Wait()
			if got := b.buffers != nil; got != step.want || b.err != nil {
				t.Errorf("%v after a part of %d bytes, it has its buffer: %t (error: %v), want %t", step.pause, step.size, got, b.err, step.want)
			}
		}
	})
}
