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

// chunkedBody is an exchange that reads a chunked body the way a download does. It reads from a pipe, so it sees a
// pause after each write by the API.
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

// send writes text as the API and waits until the exchange has processed it.
func (b *chunkedBody) send(text string) {
	_, _ = io.WriteString(b.api, text)
	synctest.Wait()
}

func (b *chunkedBody) end() {
	_ = b.api.Close()
	synctest.Wait()
}

func chunkOf(size int) string { return fmt.Sprintf("%x\r\n%s\r\n", size, strings.Repeat("x", size)) }

func TestChunkedBody_HandlesPauseOrTruncationAtAnyByte(t *testing.T) {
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
				t.Fatalf("pause after byte %d: got body %q, error %v and trailers %q, want the body and trailers unchanged", at, b.data, b.err, b.trailers)
			}
		}

		for at := range len(chunks) {
			b := readChunkedBody()
			b.send(whole[:at])
			b.end()
			if b.body.isComplete || !errors.Is(b.err, io.ErrUnexpectedEOF) {
				t.Fatalf("truncation after byte %d: got error %v (complete: %t), want io.ErrUnexpectedEOF", at, b.err, b.body.isComplete)
			}
		}
	})
}

func TestChunkedBody_KeepsBufferOnlyWhileLargeChunksArrive(t *testing.T) {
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
				t.Errorf("%v after a %d-byte chunk: got buffer held = %t (error: %v), want %t", step.pause, step.size, got, b.err, step.want)
			}
		}
	})
}
