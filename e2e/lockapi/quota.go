package lockapi

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// CheckQuota checks which requests count against a project's quota.
func CheckQuota(t *testing.T, start harness.Starter) {
	const limit = 1000
	project, owner := uuid.New(), uuid.New()
	g := start(t, harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fixture.LockQuota(project, limit))})
	c := g.Client(t, project)
	anon := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.Anon, Project: project}))
	repeated := harness.Read("key").With(harness.RequestIDHeader, uuid.NewString())
	last := c.Read("key").Quota()

	for _, row := range []struct {
		client *harness.Client
		send   harness.Request
		status int
		counts bool
	}{
		{c, harness.Acquire("key", owner, 60), 201, true},
		{c, harness.Acquire("key", uuid.New(), 60), 409, true},
		{c, repeated, 200, true},
		{c, repeated, 200, true},
		{c, harness.Acquire("a%20b", owner, 60), 400, true},
		{c, harness.Request{Method: "PUT", Path: "/locks/key"}, 405, true},
		{c, harness.Read("key").With(harness.AuthorizationHeader), 401, false},
		{anon, harness.Read("key"), 403, false},
		{c, harness.Get("/nowhere"), 404, false},
		{g.Client(t, uuid.New()), harness.Read("key"), 200, false},
		{c, harness.ForceRelease("key"), 204, true},
	} {
		r := row.client.Do(row.send)
		if r.Status != row.status {
			t.Errorf("%v, want %d", r, row.status)
		}
		if !row.counts {
			continue
		}

		q := r.Quota()
		want := last.Remaining - 1
		if q.Reset != last.Reset { // a new minute started
			want = limit - 1
		}
		if q.Remaining != want {
			t.Errorf("%v has the quota %+v, after %+v", r, q, last)
		}
		last = q
	}
}
