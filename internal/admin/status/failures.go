package status

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/adminapi"
)

// The summary's cache TTL is the time it took to compute, multiplied by cacheFactor. Recomputing it for an open
// overview page therefore uses about 2% of a CPU core.
const (
	cacheFactor = 50
	minCacheTTL = 10 * time.Second
	maxCacheTTL = time.Minute
)

// Failures caches a one-sentence summary of recently failed requests, which the overview page and "gateway status"
// show. Unlike a notice, the summary doesn't indicate a problem: a busy API always has some failures. The type is safe
// for concurrent use.
type Failures struct {
	read func(context.Context) (string, error)

	mu       sync.Mutex // held during a read so that concurrent callers share the result
	sentence string
	expires  time.Time
}

// NewFailures returns a Failures that gets its sentence from read.
func NewFailures(read func(context.Context) (string, error)) *Failures { return &Failures{read: read} }

// Sentence returns the summary, or "" if few requests failed. It also returns "" if the audit history can't be read,
// since a separate notice reports that error.
func (f *Failures) Sentence(ctx context.Context) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Now().Before(f.expires) {
		return f.sentence
	}

	// Other callers may be waiting for the result, so finish the read even if this caller's context is canceled.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
	defer cancel()

	began := time.Now()
	f.sentence, _ = f.read(ctx) // cache "" on error too, so that retries don't add load to a failing server
	f.expires = time.Now().Add(min(max(cacheFactor*time.Since(began), minCacheTTL), maxCacheTTL))
	return f.sentence
}

// ServeHTTP serves GET /failures.
func (f *Failures) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if _, err := adminapi.ParseQuery(r.URL.RawQuery); err != nil {
		adminapi.RefuseQuery(w, err)
		return
	}
	adminapi.Respond(w, http.StatusOK, map[string]string{"text": f.Sentence(r.Context())})
}
