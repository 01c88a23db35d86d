package ledger

import "github.com/google/uuid"

// Epoch is a period during which a primary lost no data.
type Epoch struct {
	ID int64
	// Intact maps each known ancestor epoch to a cutoff time in microseconds. The primary still has every change made
	// in that epoch before the cutoff.
	Intact map[int64]int64
}

type review struct {
	Epoch
	generation Generation // the generation that began with this review
}

// Review records that a primary has entered a new epoch and may have lost earlier data. It reports whether any lease
// needs to be restored. now is in microseconds.
func (l *Ledger) Review(primary string, epoch Epoch, now int64) (anyLease bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.reviews++
	l.latest[primary] = review{epoch, l.reviews}

	for lock, e := range l.entries {
		if e.epoch == epoch.ID || l.primaryOf(lock.Project) != primary {
			continue
		}

		// Mark every lock from an earlier epoch as due for restoring; toRestore decides later what to send. If the
		// entry was written before the cutoff in epoch.Intact, the primary still has it, so move it to the new epoch.
		// Otherwise, mark it as lost.
		l.due[lock] = l.reviews
		if e.at < epoch.Intact[e.epoch] {
			e.epoch = epoch.ID
			e.at = 0
			continue
		}

		e.epoch = lost
		if e.isLease(now) {
			anyLease = true
		}
	}
	return anyLease
}

// isLate reports whether the epoch in which a command ran has ended. It isn't enough that the project's primary is in a
// different epoch, because each primary has its own epochs and the project may have just moved. One of the following
// must also be true:
//
//   - The primary's epoch descends from the command's epoch.
//   - Review was called for the primary's epoch after the command was sent.
func (l *Ledger) isLate(project uuid.UUID, r Origin) bool {
	last := l.latest[l.primaryOf(project)]
	_, isSuccessor := last.Intact[r.Epoch]
	isNew := last.generation > r.Generation && last.ID != r.Epoch
	return isSuccessor || isNew
}

// Retire forgets the epoch of a node that is no longer a primary.
func (l *Ledger) Retire(primary string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.latest, primary)
}

// DueChange is a change that needs to be restored.
type DueChange struct {
	Change
	entry  entry // snapshot of the entry that the change came from
	review Generation
}

// IsShared reports whether another gateway is known to have a lease on this lock in its ledger. It's only a hint, and
// false negatives are possible.
func (d *DueChange) IsShared() bool { return d.entry.shared }

// Due returns the changes that need to be restored on a primary. now is in microseconds. Due keeps returning a change
// until it is passed to Restored.
func (l *Ledger) Due(primary string, now int64) (all []DueChange) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for lock, review := range l.due {
		if l.primaryOf(lock.Project) != primary {
			continue
		}
		if e := l.entries[lock]; e != nil {
			if version, needed := e.toRestore(now); needed {
				all = append(all, DueChange{Change{lock, version}, *e, review})
				continue
			}
		}
		delete(l.due, lock)
	}
	return all
}

// Restored records that a primary stored the changes in the given epoch, at the given time in microseconds. If a lock
// was changed or reviewed again after the call to [Ledger.Due], it still needs restoring.
func (l *Ledger) Restored(changes []DueChange, epoch, at int64) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.writes++
	for _, done := range changes {
		e := l.entries[done.Lock]
		if e == nil || *e != done.entry || l.due[done.Lock] != done.review {
			continue
		}

		delete(l.due, done.Lock)
		if !done.IsRelease() {
			e.epoch = epoch
			e.at = at
		}
	}
}
