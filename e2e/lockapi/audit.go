package lockapi

import (
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// CheckAuditLines checks that each lock request produces exactly one audit line with the expected fields.
func CheckAuditLines(t *testing.T, start harness.Starter) {
	project, owner, other := uuid.New(), uuid.New(), uuid.New()
	g := start(t, nil)
	c := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_7"}))
	anon := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.Anon, Project: project, KeyID: "key_8"}))

	for _, row := range []struct {
		client *harness.Client
		send   harness.Request
		want   harness.Record
	}{
		{c, harness.Acquire("key", owner, 60), harness.Record{
			"status": 201.0, "operation": "acquire", "owner": fingerprint(owner), "ttl_seconds": 60.0,
			"project_id": project.String(), "key_id": "key_7", "credential_kind": "service_role",
		}},
		{c, harness.Acquire("key", other, 61), harness.Record{"status": 409.0, "code": "lock_held", "owner": fingerprint(other), "ttl_seconds": 61.0}},
		{c, harness.Renew("%6Bey", owner, 62), harness.Record{"status": 200.0, "operation": "renew"}},
		{c, harness.Read("key"), harness.Record{"status": 200.0, "operation": "read", "owner": nil}},
		{c, harness.Request{Method: http.MethodHead, Path: "/locks/key"}, harness.Record{"status": 200.0, "operation": "read"}},
		{c, harness.Release("key", owner), harness.Record{
			"status":    204.0,
			"operation": "release",
			"owner":     fingerprint(owner),
			"holder":    "key_7 at 127.0.0.1",
		}},
		{c, harness.ForceRelease("key"), harness.Record{"status": 204.0, "operation": "force_release", "fencing_token": nil}},
		{c, harness.Acquire("key", other, 60).With(harness.HolderHeader, "cron-2"), harness.Record{"status": 201.0}},
		{c, harness.ForceRelease("key"), harness.Record{"status": 204.0, "holder": "cron-2"}},
		{c, harness.Request{Method: "PUT", Path: "/locks/key"}, harness.Record{"status": 405.0, "operation": "none"}},
		{anon, harness.Read("key"), harness.Record{"status": 403.0, "credential_kind": "anon", "key_id": "key_8", "quota_used": nil}},
		{c, harness.Read("key").With(harness.AuthorizationHeader), harness.Record{
			"status":          401.0,
			"credential_kind": nil,
			"key_id":          nil,
			"project_id":      nil,
		}},
		{c, harness.Read("a%0D%0A%22b"), harness.Record{"status": 400.0, "lock_key": "a%0D%0A%22b"}},
		{c, harness.Read(strings.Repeat("k", 500)), harness.Record{"status": 400.0, "lock_key": strings.Repeat("k", 128)}},
	} {
		r := row.client.Do(row.send)
		line := r.AuditLine(t)
		if row.want["lock_key"] == nil {
			row.want["lock_key"] = "key"
		}
		line.WantFields(t, row.want)
		line.WantFields(t, harness.Record{"client": "127.0.0.1"})

		at, err := time.Parse(time.RFC3339Nano, line.Text("time"))
		took, ok := line["duration_ms"].(float64)
		if err != nil || at.Before(r.Sent) || at.After(r.Received) || !ok || took < 0 || line.Text("gateway") == "" {
			t.Errorf("%v, sent at %v and received at %v, is audited as %v", r, r.Sent, r.Received, line)
		}
		if r.Header.Get("X-RateLimit-Limit") != "" {
			q := r.Quota()
			line.WantFields(t, harness.Record{"quota_limit": float64(q.Limit), "quota_used": float64(q.Limit - q.Remaining)})
		}
		if l, err := r.ParseLease(); err == nil {
			line.WantFields(t, harness.Record{"fencing_token": float64(l.Token), "expires_at": Timestamp(l.ExpiresAt)})
		}
	}

	unmatched := c.Do(harness.Get("/locks/key/lease/" + uuid.NewString()))
	unmatched.Want(404, "not_found")
	unmatched.AuditLine(t).WantFields(t, harness.Record{"operation": "none", "method": "GET", "path": "/locks/key/lease/[uuid]"})
}

// fingerprint returns a lock token as it appears in the audit log.
func fingerprint(token uuid.UUID) string {
	sum := sha256.Sum256([]byte(token.String()))
	return hex.EncodeToString(sum[:])[:16]
}
