package routing

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// randomLockedAPI returns a model API whose handlers differ only in their locks.
func randomLockedAPI(random *rand.Rand) modelAPI {
	api := randomAPI(random)
	api.policy = ""
	for i := range api.handlers {
		h := &api.handlers[i]
		h.lock = pick(random, "", "", "none", "first", "second")

		// All templates have the same text, but take their value from different segments.
		segments := strings.Split(h.name, "/")
		for _, at := range random.Perm(len(segments)) {
			if segments[at] == "{id}" && random.IntN(4) > 0 {
				segments[at] = "{job}"
				h.name = strings.Join(segments, "/")
				h.lock = "{job}"
				h.lockAt = at
				break
			}
		}

		fields := "auth: service_role"
		if h.lock != "" {
			fields += fmt.Sprintf(", lock: %q", h.lock)
		}
		if !h.isPattern && !api.readsField {
			fields += ", IGNORES"
		}
		api.policy += fmt.Sprintf("%s: {%s}\n", h.name, fields)
	}
	return api
}

// lockOf returns the lock that a handler needs for a path, or "none". Like the model API, it treats a, A and a.json as one id.
func (api modelAPI) lockOf(h handler, path string) string {
	if h.lock == "{job}" {
		id, _ := url.PathUnescape(strings.Split(path, "/")[h.lockAt])
		return strings.ToLower(strings.TrimSuffix(strings.TrimSuffix(id, ".json"), "."))
	}

	lock := "none"
	for _, link := range api.chainTo(h) {
		lock = cmp.Or(link.lock, lock)
	}
	return lock
}

func TestLocks_NoSpellingReachesAHandlerWithAnotherLock(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(82, 1))
	validName := regexp.MustCompile(`^[\w.:-]*$`)

	var fromPath, literalLeaks int
	for range 400 {
		api := randomLockedAPI(random)
		table := New(withAPI, policyOf(t, api.policy))
		for range 80 {
			q, isOrdinary := randomRequest(random)
			checked := api.checkedAgainst(q)
			held := api.lockOf(checked, q.Path)
			if !validName.MatchString(held) { // admission refuses it
				continue
			}

			found, err := table.Match(&q)
			if err == nil && found.Auth == "deny" { // a suffix leads to a handler with another lock
				continue
			}
			if err == nil && found.PricedAs != nil && held == "none" {
				held = cmp.Or(found.Lock.Value, held)
			}

			var hasOtherSegment bool // the gateway may refuse such a request even if both segments are equal
			leak := api.reach(random, q, checked, func(h handler, read string) bool {
				hasOtherSegment = hasOtherSegment || (h.lockAt > 0 && h.lockAt != checked.lockAt)
				needed := api.lockOf(h, read)
				return needed != "none" && needed != held
			})

			switch {
			case err != nil && leak != "":
				literalLeaks++
			case err != nil && isOrdinary && !hasOtherSegment:
				t.Fatalf("%s%+v can reach no handler with another lock, but is refused: %v", api.policy, q, err)
			case leak != "":
				t.Fatalf("%s%+v is forwarded with the lock %s: %s", api.policy, q, held, leak)
			case err == nil && checked.lockAt > 0:
				fromPath++
			}
		}
	}

	if fromPath < 500 || literalLeaks < 500 {
		t.Errorf("too little coverage: %d requests passed with a lock from their path and %d would leak with a literal matcher, want at least 500 of each",
			fromPath, literalLeaks)
	}
}
