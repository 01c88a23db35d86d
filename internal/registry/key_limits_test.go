package registry

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

func (g *gateway) update(id, body string) (UpdatedKey, error) {
	return g.Update(g.t.Context(), author, acme, id, []byte(body))
}

// wantLimits checks the limits that requests with one of acme's keys get.
func (g *gateway) wantLimits(when, id, want string) {
	g.t.Helper()
	project := g.Policy().Project(acme)
	if got := fmt.Sprint(Key{Limits: project.Key(id).Limits}.LimitsByName()); got != want {
		g.t.Errorf("%s, the key has the limits %s, want %s", when, got, want)
	}
}

func TestKeyLimits_ReachOtherGatewaysLikeARevocation(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g, other := start(t, db, plans), start(t, db, plans)
		g.must(g.create(acme, ""))
		id, secret := g.issue(acme, `{"credits_per_month": 500, "requests_per_day": 7, "requests_per_minute": 3, "permissions": ["a"]}`)
		other.wantAdmits("right after it was issued", secret, "in")
		other.wantLimits("on its first request", id, "map[credits_per_month:500 requests_per_day:7 requests_per_minute:3]")

		_, err := g.update(id, `{"credits_per_month": 800, "requests_per_day": null, "requests_per_minute": "unlimited", "permissions": ["b"]}`)
		g.must(err)
		g.wantLimits("on the gateway that changed it", id, "map[credits_per_month:800]")

		time.Sleep(followInterval + followInterval/10)
		other.wantLimits("after one read", id, "map[credits_per_month:800]")
		if p, _, err := other.Verify([]byte(secret)); err != nil || fmt.Sprint(p.Permissions) != "[b]" {
			t.Errorf("after one read, the key has the permissions %v (error %v), want [b]", p.Permissions, err)
		}
	})
}

func TestUpdate_RefusesBadInput(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, ""))
		id, _ := g.issue(acme, "")
		before := len(db.dump())

		const allLimits = "requests_per_minute, requests_per_day, requests_per_month, credits_per_day, credits_per_month"
		for body, want := range map[string]string{
			``:                                   "nothing to change",
			`{}`:                                 "nothing to change",
			`{"requests_per_hour": 5}`:           allLimits,
			`{"max_leases": 5}`:                  allLimits,
			`{"billing_day": 5}`:                 allLimits,
			`{"limits": {"credits_per_day": 5}}`: allLimits,
			`{"credits_per_day": 0}`:             "revoke it",
			`{"credits_per_day": -1}`:            "credits_per_day",
			`{"credits_per_day": 1.5}`:           "credits_per_day",
			`{"credits_per_day": "5"}`:           "credits_per_day",
			`{"role": "anon"}`:                   "unknown field",
			`{"expires_at": null}`:               "can't be removed",
		} {
			if _, err := g.update(id, body); outcome(err) != "invalid" || !strings.Contains(err.Error(), want) {
				t.Errorf("updating a key with %s: got %v, want a refusal with %q", body, err, want)
			}
		}
		wantOutcome(t, "giving a project a key's limit", g.patch(acme, `{"key_requests_per_minute": 5}`), "invalid")

		if added := len(db.dump()) - before; added > 0 {
			t.Errorf("the refused calls stored %d changes, want none", added)
		}
	})
}

func TestUpdate_NeverRevivesAKey(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, ""))
		expired, expiredSecret := g.issue(acme, `{"expires_at": "2000-01-01T00:01:00Z"}`)
		revoked, revokedSecret := g.issue(acme, "")
		g.must(g.revoke(acme, revoked, false))
		time.Sleep(time.Minute)

		for id, secret := range map[string]string{expired: expiredSecret, revoked: revokedSecret} {
			result, err := g.update(id, `{"label": "again", "credits_per_day": 5, "expires_at": "2001-01-01T00:00:00Z"}`)
			if err != nil || len(result.Warnings) != 1 {
				t.Errorf("updating an ended key gave %+v and %v, want one warning", result, err)
			}
			g.wantAdmits("after the update", secret, "401")
		}
	})
}

func TestKeyLimits_HideTheKeyFromRelease030(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, ""))
		const secret = "6f1c0e52b7a94d38c5e2a0917b3d4f86e09a1c7d"
		hash := issuedkey.HashOf([]byte(secret))
		adopt := func(fields string) AdoptedKey {
			result, err := g.Adopt(t.Context(), author, acme, fmt.Appendf(nil, `{"sha256": "%x"%s}`, hash[:], fields))
			g.must(err)
			return result
		}
		lastState := func() (state map[string]any) {
			g.must(json.Unmarshal(db.dump()[len(db.dump())-1].State, &state))
			return state
		}

		adopt(`, "credits_per_day": 5`)
		adopt(`, "label": "imported again"`)
		g.wantLimits("after another import", hash.ID(), "map[credits_per_day:5]")
		if lastState()["sha256"] == hex.EncodeToString(hash[:]) {
			t.Error("a limited key has its hash in sha256, where 0.30.0 would find it")
		}

		adopt(`, "credits_per_day": null`)
		if got := lastState()["sha256"]; got != hex.EncodeToString(hash[:]) {
			t.Errorf("without limits, sha256 is %v, want the key's hash", got)
		}

		// Release 0.30.0 shortens the expiry, and drops the fields that it doesn't know.
		adopt(`, "credits_per_day": 5`)
		state := lastState()
		delete(state, "limits")
		delete(state, "limited_sha256")
		state["expires_at"] = "2001-01-01T00:00:00Z"
		rows := db.dump()
		rows[len(rows)-1].State, _ = json.Marshal(state)
		db.restore(rows)

		g = start(t, db, plans)
		if again := adopt(""); !again.Key.Revoked || g.Handles([]byte(secret)) {
			t.Errorf("after 0.30.0 changed it, importing the key gives %+v, want it revoked and unrecognized", again)
		}
		g.must(g.create(globex, ""))
		_, err := g.adopt(globex, secret, "")
		wantOutcome(t, "adopting the key in another project", err, "conflict")
	})
}

// Otherwise 0.30.0 would let another project adopt the key, and would fail to import it again.
func TestKeyLimits_DontHideARevokedKey(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, ""))
		id, secret := g.issue(acme, `{"credits_per_day": 5}`)
		g.must(g.revoke(acme, id, false))

		var stored storedKey
		g.must(json.Unmarshal(db.dump()[len(db.dump())-1].State, &stored))
		if hash := issuedkey.HashOf([]byte(secret)); stored.SHA256 != hex.EncodeToString(hash[:]) {
			t.Errorf("a revoked key with limits is stored as %+v, want its hash %x in sha256", stored, hash[:])
		}
	})
}

func TestRestore_LogsALostKeyLimit(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, ""))
		id, _ := g.issue(acme, "")
		backup := db.dump()
		_, err := g.update(id, `{"credits_per_day": 5}`)
		g.must(err)

		db.restore(backup)
		settle()
		if want := "key_id=" + id + " limits=map[credits_per_day:5]"; g.log.Count(want) != 1 {
			t.Errorf("the log lacks %q:\n%s", want, &g.log)
		}
	})
}
