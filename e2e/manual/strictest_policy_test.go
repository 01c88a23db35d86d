package manual

import (
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/policy"
)

func TestStrictestPolicy_WorksAsDocumented(t *testing.T) {
	t.Parallel()
	text := fixture.CodeBlocks(t, guideSection(t, "reference/lock-api.md", "The strictest policy"), "yaml")[0]
	api := fixture.StartStaticAPI(t, http.StatusOK, "")
	g := harness.Start(t, harness.Settings{
		"GATEWAY_POLICY_FILE": checkedPolicy(t, text), "GATEWAY_UPSTREAM": api, "GATEWAY_STORE": harness.StartRedis(t).URL(),
	})

	t.Run("the holder's 601st request is refused", func(t *testing.T) {
		number, got := firstRefusedRenewal(t, g.Client(t, uuid.New()))
		if number != 601 {
			t.Errorf("request %d of the minute: got %v, want request 601 to be the first refusal", number, got)
		}
		if wait := got.Want(http.StatusTooManyRequests, "lock_rate_limited").Number("Retry-After"); wait < 1 || wait > 60 {
			t.Errorf("%v: got Retry-After %d, want 1 to 60", got, wait)
		}
	})

	t.Run("leases have no cap", func(t *testing.T) {
		parsed, err := policy.Parse("policy.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		const unlimited = 1_000_000_000
		if got := parsed.Project(uuid.New()).MaxLeases; got != unlimited {
			t.Errorf("parsing\n%sgot max_leases %d, want %d", text, got, unlimited)
		}
	})

	t.Run("every path needs a service-role key and is audited", func(t *testing.T) {
		anon := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.Anon, Project: uuid.New()}))
		for _, path := range []string{"/", "/orders/7"} {
			g.ClientWith(t, "").Do(harness.Get(path)).Want(http.StatusUnauthorized, "unauthorized")
			anon.Do(harness.Get(path)).Want(http.StatusForbidden, "forbidden")
			g.Client(t, uuid.New()).Do(harness.Get(path)).AuditLine(t).WantFields(t, harness.Record{"status": float64(http.StatusOK)})
		}
	})
}

// firstRefusedRenewal acquires a lock and renews it until that fails. It returns the refusal and its position among that
// minute's requests. It restarts the count when a new minute begins, so it never has to wait for one.
func firstRefusedRenewal(t *testing.T, holder *harness.Client) (number int, got harness.Response) {
	t.Helper()
	const ttl, maxMinutes = 3600, 5
	token := uuid.New()
	got = holder.Acquire("report", token, ttl).Want(http.StatusCreated, "")

	for range maxMinutes {
		reset := got.Quota().Reset
		for number = 1; got.Quota().Reset == reset; number++ {
			if got.Status >= http.StatusBadRequest || number > 600 {
				return number, got
			}
			got = holder.Renew("report", token, ttl)
		}
	}
	t.Fatalf("renewing for %d minutes: got at most 600 responses in each, want a minute with 601", maxMinutes)
	return 0, got
}

// checkedPolicy saves a policy and returns its path. It fails the test unless the policy passes `policy check --strict`.
func checkedPolicy(t *testing.T, text string) string {
	t.Helper()
	file := harness.WriteFile(t, "policy.yaml", text)
	if got := harness.Call(t, harness.Settings{"GATEWAY_UPSTREAM": "http://127.0.0.1:3000"}, "", "policy", "check", "--strict", file); got.Code != 0 {
		t.Fatalf("checking\n%sgot %+v, want a policy without warnings", text, got)
	}
	return file
}
