// Package traffic finds the problems that a gateway's users notice: a route whose requests fail, and customers that
// are shut out.
//
// Each gateway checks its own requests of the last minute. A request only leaves a note, without allocating. A
// background loop turns the notes into problems every few seconds.
package traffic

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
)

const (
	interval    = 5 * time.Second // time between two checks
	readTimeout = 4 * time.Second // time limit for the reads of one check; shorter than interval, so that none is skipped
	window      = 12              // number of intervals in a minute
)

// Config says what a Watch needs of its gateway. It calls the functions only if projects were refused recently.
type Config struct {
	// Usage returns the projects that have recent usage, each with its number of requests at all gateways. It reads
	// only the projects of among, or all if that is nil.
	Usage func(ctx context.Context, among []uuid.UUID) (map[uuid.UUID]int64, error)

	// SecretsDiffer reports whether another gateway has a secret that this one lacks.
	SecretsDiffer func(context.Context) bool

	// IsBlocked reports whether a project was suspended or removed, so that its refusals are intended.
	IsBlocked func(uuid.UUID) bool

	Logger *slog.Logger // nil means the default logger
}

// Watch watches the requests of one gateway. It's safe for concurrent use. A nil Watch ignores the requests.
type Watch struct {
	log      *slog.Logger
	routes   routes
	projects projects
	found    atomic.Pointer[findings]

	stop    context.CancelFunc
	stopped chan struct{}
}

// findings is the result of one check.
type findings struct {
	problems []health.Problem
	shutOut  int // number of projects that are shut out; 0 unless that is a problem
}

// Start watches until Close.
func Start(config Config) *Watch {
	ctx, stop := context.WithCancel(context.Background())
	w := &Watch{log: cmp.Or(config.Logger, slog.Default()), stop: stop, stopped: make(chan struct{})}
	w.routes.init()
	w.projects.init(config, w.log)
	w.found.Store(&findings{})

	go w.run(ctx)
	return w
}

func (w *Watch) run(ctx context.Context) {
	defer close(w.stopped)
	ticker := time.NewTicker(interval)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			w.check(ctx)
		}
	}
}

func (w *Watch) check(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	next := &findings{problems: w.routes.check()}
	if refused := w.projects.check(ctx); refused.isProblem() {
		next.problems = append(next.problems, refused.problem())
		next.shutOut = refused.count()
	}

	previous := w.found.Swap(next)
	for _, problem := range missingFrom(previous.problems, next.problems) {
		w.log.Error(problem.Title, "details", problem.Details)
	}
	for _, problem := range missingFrom(next.problems, previous.problems) {
		w.log.Info("a problem has ended", "problem", problem.Title)
	}
}

// missingFrom returns the problems whose titles a list lacks.
func missingFrom(list, problems []health.Problem) []health.Problem {
	return slices.DeleteFunc(slices.Clone(problems), func(p health.Problem) bool {
		return slices.ContainsFunc(list, func(listed health.Problem) bool { return listed.Title == p.Title })
	})
}

// Problems returns the problems that the last check has found. Don't change them.
func (w *Watch) Problems() []health.Problem { return w.found.Load().problems }

// ShutOut returns the number of projects that are shut out, or 0 if they are too few to be a problem.
func (w *Watch) ShutOut() int { return w.found.Load().shutOut }

// Close implements io.Closer.
func (w *Watch) Close() error {
	w.stop()
	<-w.stopped
	return nil
}
