package autotls

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// maxCalls limits concurrent calls to the CA, because CAs enforce per-second rate limits.
const maxCalls = 4

// loop holds the state that is private to the manager's goroutine.
type loop struct {
	*Manager

	storage lists.Storage
	file    string
	saved   []byte           // current state as written to the file; nil if the save failed
	plans   map[string]*plan // keyed by domain name

	calls    int         // number of in-flight calls to the CA
	outcomes chan func() // each finished call sends a function that records its outcome

	mergedAt          time.Time // time of the last merge attempt
	needsMerge        bool      // whether to merge with the other gateways' state immediately
	mergeFailingSince time.Time // when merges started failing; zero if the last one succeeded
}

func newLoop(m *Manager, storage lists.Storage, file string) *loop {
	l := &loop{Manager: m, storage: storage, file: file, plans: map[string]*plan{}, outcomes: make(chan func(), maxCalls)}
	for _, name := range m.config.Names {
		l.plans[name] = &plan{}
	}
	return l
}

// run obtains and renews certificates until ctx is done.
func (l *loop) run(ctx context.Context) {
	for ctx.Err() == nil {
		if due := l.dueNames(); len(due) > 0 || !time.Now().Before(l.nextMerge()) {
			for _, name := range l.merge(ctx, due) {
				l.order(ctx, name)
			}
		}
		l.askForAdvice(ctx)

		select {
		case record := <-l.outcomes:
			record()
		case <-l.reloads:
			l.mergeAndSkipPauses(ctx)
		case <-l.newSecrets:
			l.needsMerge = true
		case <-time.After(l.idleTime()):
		case <-ctx.Done():
		}
	}

	// Release the claims for canceled orders so that another gateway can take over immediately.
	for l.calls > 0 {
		record := <-l.outcomes
		record()
	}
	if l.needsMerge {
		l.merge(context.WithoutCancel(ctx), nil)
	}
}

// idleTime returns the time until the next task is due. The one-second minimum paces retries while the store is failing.
func (l *loop) idleTime() time.Duration {
	idle := time.Until(l.nextMerge())
	entries := l.current.Load().Names
	for name, p := range l.plans {
		if p.isBusy {
			continue
		}

		idle = min(idle, time.Until(p.orderAt(entries[name])))
		if p.needsAdvice() {
			idle = min(idle, time.Until(p.askAt))
		}
	}
	return max(idle, time.Second)
}

// dueNames returns the domain names that need a certificate now, based on this gateway's state. If their orders can't
// all run concurrently, the names with the fewest failures go first.
func (l *loop) dueNames() (due []string) {
	entries := l.current.Load().Names
	for _, name := range l.config.Names {
		if p := l.plans[name]; !p.isBusy && !time.Now().Before(p.orderAt(entries[name])) {
			due = append(due, name)
		}
	}

	slices.SortStableFunc(due, func(a, b string) int { return cmp.Compare(entries[a].Failures, entries[b].Failures) })
	return due[:min(len(due), maxCalls-l.calls)]
}

// order starts a certificate order for a name that this gateway has claimed.
func (l *loop) order(ctx context.Context, name string) {
	before := l.current.Load()
	request := orderRequest{name: name, accountKey: before.Account.Key}

	// An order that identifies the certificate it replaces can be exempt from rate limits. However, CAs sometimes
	// reject such orders, for example if the account has changed. After a failure, alternate between orders with and
	// without the old certificate.
	if before.Names[name].Failures%2 == 0 {
		request.replaces = before.leaf(name)
	}

	var chainAndKey string
	var leaf *x509.Certificate
	l.call(ctx, name, orderTimeout, func(ctx context.Context) (err error) {
		if chainAndKey, err = l.authority.order(ctx, request); err == nil {
			leaf, err = checkOrdered(name, chainAndKey)
		}
		return err
	}, func(err error) {
		next := l.current.Load().clone()
		e := next.Names[name]
		switch {
		case err == nil:
			e = e.succeeded(chainAndKey, leaf)
		case !e.Obtained.Equal(before.Names[name].Obtained): // another gateway got a certificate first
			return
		case ctx.Err() != nil: // the gateway is stopping
			e = e.released()
		default:
			e = e.failed(err, before.leaf(name))
			l.config.Logger.Error("can't get a certificate", "name", name, "error", e.Cause, "next_attempt", e.nextAttempt())
		}
		next.set(name, e)

		if errors.Is(err, errAccountRefused) && next.Account.Generation == before.Account.Generation {
			next.Account = account{Key: newKey(), Generation: before.Account.Generation + 1}
		}

		l.use(next)
		l.needsMerge = true
		l.plans[name].recordOwnOrder(e)
	})
}

// checkOrdered returns the leaf of a newly issued chain, or an error if it can't be served for name.
func checkOrdered(name, chainAndKey string) (*x509.Certificate, error) {
	certificate, err := parsePEM(chainAndKey)
	if err == nil {
		err = certificate.Leaf.VerifyHostname(name)
	}
	if err == nil && lifetime(certificate.Leaf) <= 0 {
		err = errors.New("it's never valid")
	}

	if err != nil {
		return nil, fmt.Errorf("the CA sent an unusable certificate: %w", err)
	}
	return certificate.Leaf, nil
}

// askForAdvice starts any renewal information requests that are due.
func (l *loop) askForAdvice(ctx context.Context) {
	for _, name := range l.config.Names {
		p := l.plans[name]
		if p.isBusy || !p.needsAdvice() || time.Now().Before(p.askAt) || l.calls == maxCalls {
			continue
		}

		leaf := p.leaf
		var given advice
		l.call(ctx, name, adviceTimeout, func(ctx context.Context) (err error) {
			given, err = l.authority.advise(ctx, leaf)
			return err
		}, func(err error) {
			if p.leaf != leaf || ctx.Err() != nil {
				return
			}

			p.recordAdvice(given, err)
			if err != nil && !errors.Is(err, errors.ErrUnsupported) {
				l.config.Logger.Warn("can't ask the CA whether to renew a certificate early", "name", name, "error", causeOf(err))
			}
		})
	}
}

// call runs the work function in a new goroutine. The loop's goroutine then calls the record function with the
// resulting error. A panic is converted to an error so that a response from the CA can't crash the gateway.
func (l *loop) call(ctx context.Context, name string, timeout time.Duration, work func(context.Context) error, record func(error)) {
	l.calls++
	l.plans[name].isBusy = true

	go func() {
		var err error
		defer func() {
			if cause := recover(); cause != nil {
				err = fmt.Errorf("the ACME client panicked: %v", cause)
			}
			l.outcomes <- func() {
				l.calls--
				l.plans[name].isBusy = false
				record(err)
			}
		}()

		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		err = work(ctx)
	}()
}
