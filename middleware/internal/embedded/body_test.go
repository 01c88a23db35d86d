package embedded

import (
	"errors"
	"io"
	"strings"
	"sync"
	"testing"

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
