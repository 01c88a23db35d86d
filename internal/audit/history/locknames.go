package history

import (
	"bytes"
	"cmp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// A lock with a credential in its name has events under two names: the masked one, and the real one that 0.16.0 and
// before have recorded. A search for either name finds both.

// lockKeys returns the index keys that lead to all events of the query's lock, or else of its project.
func lockKeys(q audit.Query) []int64 {
	switch {
	case mask.IsMasked(q.LockKey): // the real name's index key is unknown, so search as for a prefix
		return []int64{termKey(q.ProjectID, "")}
	case mask.HasTwoForms(q.LockKey):
		return []int64{termKey(q.ProjectID, q.LockKey), termKey(q.ProjectID, mask.Name(q.LockKey))}
	}
	return []int64{termKey(q.ProjectID, q.LockKey)}
}

// maskedLock spares a search the parsing of other locks' masked events, which all begin alike. Its zero value rules out
// no line.
type maskedLock struct {
	anyID []byte // the text of a line up to the first masked credential in its lock's name
	ownID []byte // the text up to the end of the wanted name or prefix
}

func maskedLockOf(q audit.Query) maskedLock {
	const field = `"lock_key":`
	name := mask.Name(cmp.Or(q.LockKey, q.LockPrefix))
	if !mask.IsMasked(name) {
		return maskedLock{}
	}

	return maskedLock{
		anyID: append([]byte(field), startText(mask.CommonStart(name)+"{")...),
		ownID: append([]byte(field), startText(name)...),
	}
}

func (m maskedLock) rulesOut(line []byte) bool {
	return m.anyID != nil && bytes.Contains(line, m.anyID) && !bytes.Contains(line, m.ownID)
}
