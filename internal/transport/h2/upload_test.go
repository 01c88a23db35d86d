package h2

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/testkit/h2test"
)

const (
	lingerLimit = 10 * time.Second
	refusal     = "HTTP/1.1 401 Unauthorized\r\nConnection: close\r\nContent-Length: 2\r\n\r\nno"
)

// respondEarly responds and closes the stream in the background, as the gateway does.
func respondEarly(s *Stream, response string) {
	go func() {
		s.DropBody()
		_, _ = io.WriteString(s, response) // a failure shows up at the client
		if s.MustLinger() {
			s.Linger(lingerLimit)
		}
		_ = s.Close()
	}()
	synctest.Wait()
}

// soFar waits until all goroutines are blocked, then returns what has arrived on the stream.
func soFar(c *h2test.Client, id uint32) h2test.Response {
	synctest.Wait()
	return c.AwaitPart(id, func(h2test.Response) bool { return true })
}

func TestUpload_EarlyResponseArrivesImmediatelyWithoutAReset(t *testing.T) {
	for response, status := range map[string]int{
		refusal: 401, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n": 413, streamHead + "0\r\n\r\n": 200,
	} {
		for length, parts := range map[int]int{-1: 8, 8 * Window: 8, SmallBody + 2: 2} {
			synctest.Test(t, func(t *testing.T) {
				s, c := connect(t)
				id := c.Post("/", length)
				respondEarly(<-s.streams, response)
				if got := soFar(c, id); got.Status != status {
					t.Errorf("before the end of an upload of length %d, the client has %+v, want %d", length, got, status)
				}

				for i := range parts { // x/net resets the stream if a part exceeds the window
					time.Sleep(quietTime - time.Millisecond)
					c.Send(id, strings.Repeat("a", max(length/parts, 1)), i == parts-1)
				}
				if got := soFar(c, id); !got.IsComplete || got.IsCutOff {
					t.Errorf("after an upload of length %d, the client has %+v, want a complete %d and no reset", length, got, status)
				}
			})
		}
	}
}

func TestUpload_IsDiscardedAfterAnInterruptedRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := connect(t)
		id := c.Post("/", 2*Window)
		stream := <-s.streams

		// The proxy does this when the API has responded early.
		time.AfterFunc(time.Second, func() { _ = stream.SetReadDeadline(longAgo) })
		if _, err := io.ReadAll(stream); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("the interrupted read: %v, want a timeout", err)
		}
		respondEarly(stream, refusal)

		c.Send(id, strings.Repeat("a", Window), false)
		synctest.Wait()
		c.Send(id, strings.Repeat("a", Window), true)
		if got := soFar(c, id); got.Body != "no" || !got.IsComplete || got.IsCutOff {
			t.Errorf("the client has %+v, want the whole response and no reset", got)
		}
	})
}

func TestUpload_LingersForALimitedTime(t *testing.T) {
	for name, c := range map[string]struct {
		headers     []string
		sendsFor    time.Duration
		closedAfter time.Duration
		want        time.Duration
	}{
		"a client that pauses":          {sendsFor: 3 * time.Second, closedAfter: time.Hour, want: 3*time.Second + quietTime},
		"a client that never stops":     {sendsFor: time.Hour, closedAfter: time.Hour, want: lingerLimit},
		"an evicted stream":             {sendsFor: time.Hour, closedAfter: 2 * time.Second, want: 2 * time.Second},
		"a client that waits for a 100": {headers: []string{"expect", "100-continue"}, closedAfter: time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, client := connect(t)
			id := client.Post("/", -1, c.headers...)
			stream := <-s.streams
			began := time.Now()
			defer time.AfterFunc(c.closedAfter, func() { _ = stream.Close() }).Stop()
			respondEarly(stream, refusal)

			for !soFar(client, id).IsComplete && time.Since(began) < time.Minute {
				if time.Since(began) <= c.sendsFor {
					client.Send(id, "a", false)
				}
				time.Sleep(quietTime / 2)
			}
			if got := soFar(client, id); time.Since(began) != c.want || got.Body != "no" || len(got.Interim) > 0 {
				t.Errorf("%s: after %v, the client has %+v; want only the refusal, and its end after %v", name, time.Since(began), got, c.want)
			}
		})
	}
}
