package history

import (
	"bytes"
	"cmp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// If a lock's name contains a credential, its events can appear under two names: the masked one, and the real one
// recorded by 0.16.0 and earlier. A search for either name finds both.

// lockKeys returns the index keys that cover all events for the query's lock, or for its project if it has no lock.
func lockKeys(q audit.Query) []int64 {
	switch {
	case mask.IsMasked(q.LockKey): // the real name's index key is unknown, so search the whole project
		return []int64{termKey(q.ProjectID, "")}
	case mask.HasTwoForms(q.LockKey):
		return []int64{termKey(q.ProjectID, q.LockKey), termKey(q.ProjectID, mask.Name(q.LockKey))}
	}
	return []int64{termKey(q.ProjectID, q.LockKey)}
}

// maskedLock speeds up a search for a lock whose name contains a masked credential. It recognizes the lines of other
// masked locks with the same prefix, so the search can skip them without parsing. The zero value skips nothing.
type maskedLock struct {
	anyID []byte // the lock_key field up to the first masked credential
	ownID []byte // the lock_key field up to the end of the queried name or prefix
}

func maskedLockOf(q audit.Query) maskedLock {
	const field = `"lock_key":`
	name := mask.Name(cmp.Or(q.LockKey, q.LockPrefix))
	if !mask.IsMasked(name) {
		return maskedLock{}
	}

	return maskedLock{
		anyID: append([]byte(field), startText(mask.PrefixBeforeCredential(name)+"{")...),
		ownID: append([]byte(field), startText(name)...),
	}
}

func (m maskedLock) rulesOut(line []byte) bool {
	return m.anyID != nil && bytes.Contains(line, m.anyID) && !bytes.Contains(line, m.ownID)
}
