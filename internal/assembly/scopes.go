package assembly

import (
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/reason"
)

const (
	ignoredScopeWarningTTL = 15 * time.Minute // how long the status report warns after a key's scope was last ignored
	maxLoggedScopes        = 20               // maximum keys logged per hour, since many providers give each token a new ID
)

// ignoredScopes warns about the use of issuers' tokens whose scope claim is ignored. The zero value is ready to use.
type ignoredScopes struct {
	mu          sync.Mutex
	lastUse     time.Time
	logged      []scopedKey
	loggedSince time.Time
}

type scopedKey struct {
	project uuid.UUID
	id      string
}

// note is called with each credential that is accepted.
func (s *ignoredScopes) note(log *slog.Logger, p *auth.Principal, at time.Time) {
	if p.ScopeIgnored && s.recordUse(scopedKey{p.Project, p.KeyID}, at) {
		log.Warn("check this key", "warning", reason.ScopeIgnored, "project_id", p.Project, "key_id", p.KeyID, "issuer", p.Issuer)
	}
}

func (s *ignoredScopes) recordUse(key scopedKey, at time.Time) (shouldLog bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if at.After(s.lastUse) { // times can be out of order: a long request is reverified with its arrival time
		s.lastUse = at
	}
	if at.Sub(s.loggedSince) >= time.Hour {
		s.logged = nil
		s.loggedSince = at
	}

	if len(s.logged) == maxLoggedScopes || slices.Contains(s.logged, key) {
		return false
	}
	s.logged = append(s.logged, key)
	return true
}

// warnings returns a warning if a key's scope was ignored recently. It doesn't identify the key, so that the status
// report can merge identical warnings from different gateways.
func (s *ignoredScopes) warnings() []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	if time.Since(s.lastUse) >= ignoredScopeWarningTTL {
		return nil
	}
	return []string{"an issuer's token with a scope but no list of permissions was used in the last 15 minutes: " + reason.ScopeIgnored +
		". The service log has its project and id"}
}
