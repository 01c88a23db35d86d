package ledger

import "github.com/google/uuid"

// Epoch is a period in which a primary has lost nothing.
type Epoch struct {
	ID int64
	// Intact maps each known earlier epoch that the primary's data stems from to a time in microseconds. The primary
	// still has all changes that were made in that epoch before that time.
	Intact map[int64]int64
}

type review struct {
	Epoch
	generation Generation // the generation that began with this review
}

// Review notes that a primary is in a new epoch, and may have lost data before it. It reports whether any lease has to
// be put back at now, in microseconds.
func (l *Ledger) Review(primary string, epoch Epoch, now int64) (anyLease bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.reviews++
	l.latest[primary] = review{epoch, l.reviews}

	for lock, e := range l.entries {
		if e.epoch == epoch.ID || l.primaryOf(lock.Project) != primary {
			continue
		}

		// Each lock from an earlier epoch becomes due, and toPutBack later decides what it needs. If the primary got
		// the entry while its data was intact, the entry carries over into the new epoch. Otherwise it may be lost.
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

// isLate reports whether the epoch in which a command ran has ended. It's not enough that the project's primary has a
// different epoch, because the project may just have moved there. That epoch must also follow the command's, or have
// been reviewed after the command was sent.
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

// DueChange is a change that has to be put back.
type DueChange struct {
	Change
	entry  entry // the entry that the change was made from
	review Generation
}

// IsShared reports whether another gateway is known to remember a lease of the lock. It's only a hint: false doesn't
// rule that out.
func (d *DueChange) IsShared() bool { return d.entry.shared }

// Due returns what has to be put back at a primary at now, in microseconds. It returns each change
// again until Restored has been called with it.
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

// Restored notes that a primary got some changes in an epoch, at a time in microseconds. A lock that has changed or was
// reviewed meanwhile stays due.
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
