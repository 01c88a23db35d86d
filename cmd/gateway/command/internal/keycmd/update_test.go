package keycmd

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestKeyLimits_AreSetShownAndRemoved(t *testing.T) {
	testkit.AvoidMidnight(time.Minute)
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer api.Close()
	g, s := clitest.StartRegistry(t, app, map[string]string{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "routes: {/: {auth: required, cost: 5}}"),
	})
	s.Word("project add acme")
	key := s.Word("key issue acme --limit credits_per_month=500 --limit requests_per_minute=60", "limited to 60 requests per minute, 500 credits per month.")
	id := clitest.IDOf(key)

	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+g.PublicListener.Addr().String()+"/orders", nil) // the URL is valid
	request.Header.Set("Authorization", "Bearer "+key)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()

	const used = "60 requests per minute, 5 of 500 credits this month"
	list := "key list --admin http://" + g.AdminListener.Addr().String()
	testkit.Eventually(t, "key list shows "+used, func() bool { return strings.Contains(s.Run(strings.Fields(list)...).String(), used) })
	s.Succeeds(list+" --json", `"limits":{"credits_per_month":500,"requests_per_minute":60},"used":{"credits_per_day":5,`)
	s.Succeeds("project show acme", used)
	s.Succeeds("key usage acme "+id, time.Now().UTC().Format(time.DateOnly)+" 1 0 0 5")
	s.Succeeds("key usage acme "+id+" --since today --json", `"requests":1,"failed":0,"limited":0,"credits":5}]`)
	s.Succeeds("key usage acme "+id+" --since 100d", "warning: This usage is kept for 62 days")

	s.Succeeds("key update acme "+id+" --limit requests_per_minute=unlimited --limit requests_per_day=1 --label bot --permissions orders",
		"orders", "limited to 1 request per day, 500 credits per month.")
	s.Succeeds("project show acme", id+" bot", "1 of 1 request today")
	s.Succeeds("project changes acme", "credits_per_month=500 label=bot", "requests_per_day=1")
	s.Succeeds("project changes --json", `"limits":{"credits_per_month":500,"requests_per_day":1}`)
	s.Succeeds("key update acme "+id+" --limit requests_per_day=unlimited --limit credits_per_month=unlimited", "orders", "no limits of its own")
	s.Succeeds("key update acme "+id+" --permissions=", "no permissions")

	s.Succeeds("key revoke acme " + id)
	s.Fails("key update acme "+id+" --label late", "is revoked")
	s.Fails("key usage acme key_0123456789abcdef", "no issued or adopted key")
}

func TestKeyInspect_ShowsAKeysLimits(t *testing.T) {
	database := pgtest.Start(t).URL() // a running gateway would lock a file
	_, s := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_REGISTRY": database})
	s.Word("project add acme")
	s.WithStdin(s.Word("key issue acme --limit credits_per_day=5")).Succeeds("key inspect", `"credits_per_day": 5`)
}

func TestKeyLimits_MistakesAreRefusedBeforeAnyCall(t *testing.T) {
	s := clitest.TerminalAt(t, app, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("got %s %s, want no call", r.Method, r.URL) })
	for _, c := range []struct{ name, command, want string }{
		{name: "unset variable", command: "key issue acme --limit credits_per_month=", want: "a whole number above 0"},
		{name: "zero", command: "key update acme key_1 --limit credits_per_day=0", want: "a whole number above 0"},
		{name: "a project's limit", command: "key issue acme --limit burst=5", want: "one of requests_per_minute, "},
		{name: "repeated", command: "key issue acme --limit credits_per_day=5 --limit credits_per_day=6", want: "more than once"},
		{name: "no change", command: "key update acme key_1", want: "nothing to change"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := s.Run(strings.Fields(c.command)...); !errors.Is(got.Err, cli.ErrUsage) || !strings.Contains(got.String(), c.want) {
				t.Errorf("gateway %s: got %s, want a usage error and %q", c.command, got, c.want)
			}
		})
	}
}
