package status

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/adminapi"
)

// The summary is cached for cacheFactor times as long as it took to compute, so an open overview page costs about 2% of a core.
const (
	cacheFactor = 50
	minCacheTTL = 10 * time.Second
	maxCacheTTL = time.Minute
)

// Failures caches the one-sentence summary of recent failures shown by the overview page and "gateway status". The
// summary isn't a notice because a busy API always has some failures. Failures is safe for concurrent use.
type Failures struct {
	read func(context.Context) (string, error)

	mu       sync.Mutex // held during a read so that concurrent callers share the result
	sentence string
	expires  time.Time
}

// NewFailures returns a Failures that gets its sentence from read.
func NewFailures(read func(context.Context) (string, error)) *Failures { return &Failures{read: read} }

// Sentence returns the summary. It returns "" if few requests failed or the history can't be read; the latter is
// reported by a notice.
func (f *Failures) Sentence(ctx context.Context) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Now().Before(f.expires) {
		return f.sentence
	}

	// Other callers may be waiting, so finish the read even if this one cancels.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
	defer cancel()

	began := time.Now()
	f.sentence, _ = f.read(ctx) // cache "" on error too, to avoid adding load to a failing history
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
