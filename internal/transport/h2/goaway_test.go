package h2

import (
	"io"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/project-locks/gateway/internal/testkit/h2test"
)

// goAways waits until all goroutines are blocked, then returns the last stream id from each GOAWAY received.
func goAways(c *h2test.Client) (ids []uint32) {
	synctest.Wait()
	c.Until("nothing", func(s h2test.State) bool {
		ids = slices.Clone(s.LastStreams)
		return true
	})
	return ids
}

func TestAdvisoryGoAway_FollowsAResponseAndRefusesNoRequest(t *testing.T) {
	for name, response := range map[string]string{
		"a body":                    smallResponse,
		"several frames of headers": "HTTP/1.1 204 \r\nX-A: " + strings.Repeat("~", 3*maxFrame) + "\r\n\r\n",
	} {
		synctest.Test(t, func(t *testing.T) {
			s, c := connect(t)
			s.isRetired.Store(true)
			first := c.Get("/")
			stream := <-s.streams
			_, _ = io.WriteString(stream, response[:len(response)-1]) // a failure shows up at the client
			if got := goAways(c); len(got) > 0 {
				t.Errorf("%s: GOAWAY arrived before the end of the response", name)
			}
			_, _ = io.WriteString(stream, response[len(response)-1:])

			if got, want := goAways(c), []uint32{math.MaxInt32}; !soFar(c, first).IsComplete || !slices.Equal(got, want) {
				t.Fatalf("%s: got GOAWAYs with the last stream ids %v, want the whole response and then %v", name, got, want)
			}

			crossing := c.Get("/")
			_, _ = io.WriteString(<-s.streams, smallResponse)
			if got := c.Await(crossing); got.Body != "ok" {
				t.Errorf("%s: a request that raced with the advisory GOAWAY got %+v, want its response", name, got)
			}

			s.conn.GoAway()
			if got, want := goAways(c), []uint32{math.MaxInt32, crossing}; !slices.Equal(got, want) {
				t.Errorf("%s: in the end, got GOAWAYs with the last stream ids %v, want %v", name, got, want)
			}
		})
	}
}

func TestAdvisoryGoAway_NeverFollowsTheFinalGoAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := connect(t)
		id := c.Get("/")
		stream := <-s.streams
		s.isRetired.Store(true)
		s.conn.GoAway()
		synctest.Wait()

		_, _ = io.WriteString(stream, smallResponse) // a failure shows up at the client
		if got := goAways(c); !soFar(c, id).IsComplete || !slices.Equal(got, []uint32{id}) {
			t.Errorf("got GOAWAYs with the last stream ids %v, want only %d, and the whole response", got, id)
		}
	})
}
