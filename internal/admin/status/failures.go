package status

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/audit/report"
)

// The summary's cache TTL is the time it took to compute, multiplied by cacheFactor. Recomputing it for an open
// overview page therefore uses about 2% of a CPU core.
const (
	cacheFactor = 50
	minCacheTTL = 10 * time.Second
	maxCacheTTL = time.Minute
)

// Failures caches a summary of recently failed requests, which the overview page and "gateway status"
// show. Unlike a notice, the summary doesn't indicate a problem: a busy API always has some failures. The type is safe
// for concurrent use.
type Failures struct {
	read func(context.Context) (report.FailureSummary, error)

	mu      sync.Mutex // held during a read so that concurrent callers share the result
	summary report.FailureSummary
	expires time.Time
}

// NewFailures returns a Failures that gets its summary from read.
func NewFailures(read func(context.Context) (report.FailureSummary, error)) *Failures {
	return &Failures{read: read}
}

// Summary returns the summary, which is empty if few requests failed. It's also empty if the audit history can't be read,
// since a separate notice reports that error.
func (f *Failures) Summary(ctx context.Context) report.FailureSummary {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Now().Before(f.expires) {
		return f.summary
	}

	// Other callers may be waiting for the result, so finish the read even if this caller's context is canceled.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
	defer cancel()

	began := time.Now()
	f.summary, _ = f.read(ctx) // cache the result on error too, so that retries don't add load to a failing server
	f.expires = time.Now().Add(min(max(cacheFactor*time.Since(began), minCacheTTL), maxCacheTTL))
	return f.summary
}

// ServeHTTP serves GET /failures.
func (f *Failures) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if _, err := adminapi.ParseQuery(r.URL.RawQuery); err != nil {
		adminapi.RefuseQuery(w, err)
		return
	}
	adminapi.Respond(w, http.StatusOK, map[string]string{"text": f.Summary(r.Context()).Sentence})
}
