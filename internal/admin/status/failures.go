package status

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/adminapi"
)

// The sentence is kept keepFactor times as long as its read took, so that an open overview costs about 2 % of a core.
const (
	cacheFactor = 50
	minCacheTTL = 10 * time.Second
	maxCacheTTL = time.Minute
)

// Failures has the sentence about recent failures that the overview and gateway status show. It's no notice, because a busy
// API always has some. It's safe for concurrent use.
type Failures struct {
	read func(context.Context) (string, error)

	mu       sync.Mutex // held during a read, so that callers share it
	sentence string
	expires  time.Time
}

// NewFailures returns a Failures that gets its sentence from read.
func NewFailures(read func(context.Context) (string, error)) *Failures { return &Failures{read: read} }

// Sentence returns "" if few requests have failed, or if the history can't be read. A notice reports the latter.
func (f *Failures) Sentence(ctx context.Context) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Now().Before(f.expires) {
		return f.sentence
	}

	// Other callers may be waiting, so the read goes on if this one leaves.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
	defer cancel()

	began := time.Now()
	f.sentence, _ = f.read(ctx) // after an error, "" is kept too, because a history in trouble needs no further reads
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
