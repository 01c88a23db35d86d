package registry

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/registry/changes"
)

const (
	// minWriteWait is the minimum time that a write keeps trying when it contends with other writes.
	minWriteWait = 10 * time.Second

	// failedWriteAge is how long a failed write is reported as a problem. Only a successful write can show that the
	// cause is gone, and the next write may be a long way off, so the problem also clears with time.
	failedWriteAge = time.Minute
)

// Author identifies who made a change.
type Author struct {
	RequestID string
	KeyID     string // id of the manager's key, or the name of a command
}

// by returns the author's key id in a form that any database can store, since signed keys can have arbitrary ids.
func (a Author) by() string {
	id := fmt.Sprintf("%.*s", maxKeyID, mask.Tokens(a.KeyID))
	if !isPrintable(id) {
		return strconv.QuoteToASCII(id)
	}
	return id
}

// draft collects the changes made by one call, along with the state to validate them against.
type draft struct {
	*state
	file    *fileView
	changes []changes.Change
}

func (d *draft) putEntry(id uuid.UUID, e Entry) {
	d.changes = append(d.changes, changes.Change{Project: id, State: e.encode()})
}

func (d *draft) putKey(k Key) {
	d.changes = append(d.changes, changes.Change{Project: k.Project, KeyID: k.ID, State: k.encode()})
}

// write calls the decide function to fill a draft with changes, and then commits them. If another gateway writes first,
// it starts over.
//
// If the error comes from decide or matches [changes.ErrNotApplied], nothing was stored. After any other error, the
// outcome is unknown.
func (r *Registry) write(ctx context.Context, author Author, decide func(*draft) error) error {
	if err := r.writeSerially(ctx, author, decide); err != nil {
		return err
	}

	// Wait briefly for the receipt to be stored. Ignore any error, because the change is valid without a receipt.
	if r.receiptKeeper != nil {
		_ = r.receiptKeeper.await(ctx, receiptWait)
	}
	return nil
}

func (r *Registry) writeSerially(ctx context.Context, author Author, decide func(*draft) error) error {
	if err := r.CatchUp(ctx); err != nil {
		return notApplied(err)
	}

	// Serialize this gateway's writes, since only one of several concurrent appends could succeed.
	limited, cancel := context.WithTimeout(ctx, max(minWriteWait, r.config.Timeout))
	defer cancel()
	select {
	case r.writing <- struct{}{}:
		defer func() { <-r.writing }()
	case <-limited.Done():
		return errBusy
	}

	for limited.Err() == nil {
		last, err := r.attempt(ctx, author, decide)
		if !errors.Is(err, changes.ErrBehind) {
			return err
		}

		if err := r.CatchUp(ctx); err != nil {
			return notApplied(err)
		}
		if r.lastChange() == last { // the follower found nothing new, so a retry would fail too
			err = r.reconnectLagging(err)
			r.recordWrite(err)
			return err
		}
	}
	return errBusy
}

var errBusy = notApplied(errors.New("other changes to the registry took too long"))

func notApplied(cause error) error { return fmt.Errorf("%w, because %w", changes.ErrNotApplied, cause) }

func (r *Registry) lastChange() changes.Position {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.last
}

// fillDraft calls decide with the current state. It returns the changes, and the receipt of the change that they follow.
func (r *Registry) fillDraft(decide func(*draft) error) ([]changes.Change, Receipt, error) {
	d := draft{file: r.fileView()}
	d.file.named() // compute the cached value before taking the mutex

	r.mu.RLock()
	defer r.mu.RUnlock()
	d.state = r.state
	err := decide(&d)
	return d.changes, d.receipt(), err
}

// attempt calls decide and tries once to append the result. last is the change that it tried to append after.
func (r *Registry) attempt(ctx context.Context, author Author, decide func(*draft) error) (last changes.Position, err error) {
	drafted, before, err := r.fillDraft(decide)
	last = changes.Position{Number: before.Number, Stamp: before.Stamp}
	if err != nil {
		return last, err
	}

	now := time.Now().UTC().Truncate(time.Millisecond)
	for i := range drafted {
		change := &drafted[i]
		change.Position = changes.Position{Number: last.Number + int64(i) + 1, Stamp: uuid.New()}
		change.Time = now
		change.RequestID = author.RequestID
		change.By = author.by()
	}

	limited, cancel := context.WithTimeout(ctx, r.config.Timeout)
	defer cancel()
	err = r.storage.Append(limited, last, drafted)
	if !errors.Is(err, changes.ErrBehind) && ctx.Err() == nil {
		r.recordWrite(err)
	}
	if err != nil || len(drafted) == 0 {
		return last, err
	}

	final := drafted[len(drafted)-1]
	r.remember(Receipt{Number: final.Number, Stamp: final.Stamp, Time: final.Time}, before)

	// Ignore a failed read, because the change is already committed. This gateway will pick it up on a later read, as
	// the other gateways do.
	_ = r.CatchUp(ctx)
	return last, nil
}

// lastWrite is the result of the last write.
type lastWrite struct {
	err error // nil if the write succeeded
	at  time.Time
}

func (r *Registry) recordWrite(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastWrite = lastWrite{err, time.Now()}
}

// writeFailure returns the error from the last write if it failed recently. The caller holds the mutex.
func (r *Registry) writeFailure() error {
	if time.Since(r.lastWrite.at) > failedWriteAge {
		return nil
	}
	return r.lastWrite.err
}
