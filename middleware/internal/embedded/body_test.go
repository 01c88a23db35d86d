package embedded

import (
	"errors"
	"io"
	"strings"
	"sync"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/spool"
)

func TestBufferedBody_ConcurrentCloseNeverLooksLikeTheEnd(t *testing.T) {
	const size = 2 << 20
	bodies := spool.New(t.TempDir(), 10)

	for range 20 {
		b := &bufferedBody{body: bodies.NewBody(spool.Owner{}, nil)}
		if _, err := b.body.ReadFrom(strings.NewReader(strings.Repeat("x", size))); err != nil {
			t.Fatal(err)
		}

		var closing sync.WaitGroup
		closing.Go(func() { _ = b.Close() })
		n, err := io.Copy(io.Discard, b)
		closing.Wait()

		if isWhole := n == size && err == nil; !isWhole && !errors.Is(err, errBodyDiscarded) {
			t.Fatalf("reading during Close: got %d bytes and %v, want all %d or errBodyDiscarded", n, err, size)
		}
	}
}

func TestIsPrefetched_OnlyWithinWhatFasthttpReadsAhead(t *testing.T) {
	for _, c := range []struct {
		bodyLimit, length int
		want              bool
	}{
		{length: 8 << 10, want: true},
		{length: 8<<10 + 1},
		{length: -1},
		{bodyLimit: 100, length: 100, want: true},
		{bodyLimit: 100, length: 101},
	} {
		host := fiber.New(fiber.Config{StreamRequestBody: true, BodyLimit: c.bodyLimit}).AcquireCtx(&fasthttp.RequestCtx{})
		host.Request().Header.SetContentLength(c.length)
		if got := isPrefetched(host); got != c.want {
			t.Errorf("a length of %d with BodyLimit %d: got %t, want %t", c.length, c.bodyLimit, got, c.want)
		}
	}
}
