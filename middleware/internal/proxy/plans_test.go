package proxy_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

func TestPlans_DecideWhoMayCallARoute(t *testing.T) {
	t.Parallel()
	upstream, _ := startRecorder(t)
	g, project := startGateway(t, upstream), uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, Permissions: []string{"read"}})

	for _, c := range []struct{ entry, auth, code string }{
		{"plan: secret", "roles: service_role, plans: [free, secret]", ""},
		{"plan: free", "roles: service_role, plans: secret", "not_in_plan"},
		{"", "roles: service_role, plans: secret", "not_in_plan"},
		{"plan: secret", "roles: service_role, plans: []", "not_in_plan"},

		// A plan upgrade wouldn't help in these cases.
		{"plan: free", "roles: anon, plans: secret", "forbidden"},
		{"plan: free", "roles: service_role, permissions: write, plans: secret", "forbidden"},
		{"plan: free, suspended: partly", "roles: service_role, plans: secret", "forbidden"},
	} {
		g.setPolicy("plans: {free: {}, secret: {}}\nprojects: {%s: {%s}}\nroutes: {/export: {auth: {%s}}}", project, c.entry, c.auth)
		got := g.get("/export", key)
		if got.errorResponse().Code != c.code || (got.StatusCode == http.StatusForbidden) != (c.code != "") || strings.Contains(got.body, "secret") {
			t.Errorf("project {%s}, route auth {%s}: got %d %s, want code %q and no plan name", c.entry, c.auth, got.StatusCode, got.body, c.code)
		}
	}
}

func TestPlans_OnlyTheGatewaySetsThePlanHeader(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g, project := startGateway(t, upstream), uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon, Project: project})
	planless := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon})

	for _, c := range []struct {
		sendPlan     bool
		path, header string
		want         []string
	}{
		{true, "/", key, []string{"X-Volcano-Plan: Caf%C3%A9%20%2C%25"}},
		{true, "/", planless, nil},
		{true, "/", "Accept: */*", nil},
		{true, "/open", key, nil},
		{false, "/", key, nil},
		{false, "/open", "Accept: */*", nil},
	} {
		g.setPolicy("send_plan: %t\nplans: {%q: {}}\nprojects: {%s: {plan: %[2]q}}\nroutes: {/open: {auth: off}}", c.sendPlan, "Café ,%", project)
		g.get(c.path, c.header, "X-Volcano-Plan: mine", "x_volcano_plan: mine")

		lines := strings.Split(receive(t, heads, "the request"), "\r\n")
		got := slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(strings.ToLower(line), "plan:") })
		if !slices.Equal(got, c.want) {
			t.Errorf("send_plan: %t, %s with %.20s: the API got %q, want %q", c.sendPlan, c.path, c.header, got, c.want)
		}
	}
}

func TestPlans_PlanChangeEndsAffectedStreams(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon, Project: project})
	const plans = "plans: {free: {}, pro: {}}\nprojects: {%s: {plan: %s}}\n%s"

	cases := []struct{ rest, reason string }{
		{"", ""},
		{"routes: {/: {auth: {roles: anon, plans: [free, pro]}}}", ""},
		{"routes: {/: {auth: {roles: anon, plans: pro}}}", "route no longer admits the caller"},
		{"send_plan: true", "plan changed"},
	}
	sockets := make([]*client, len(cases))
	for i, c := range cases {
		upstream, _ := startWebSocketUpstream(t)
		g := startGateway(t, upstream)
		g.setPolicy(plans, project, "pro", c.rest)
		sockets[i] = g.openWebSocket(key)
		g.setPolicy(plans, project, "free", c.rest)
	}
	for i, c := range slices.Backward(cases) { // once the last socket has closed, the others have been checked too
		if c.reason == "" {
			sockets[i].wantEcho("still open")
		} else {
			sockets[i].want(fmt.Sprintf("\x88%c\x03\xf0%s", 2+len(c.reason), c.reason))
		}
	}

	// A streamed response may finish on the old plan, as it may after an expiry, unless the new plan excludes its route.
	g := startGateway(t, startUpstream(t, serveEvents))
	g.setPolicy(plans, project, "pro", "send_plan: true")
	streamed, subscription := g.openEvents("POST", key), g.openEvents("GET", key)
	g.setPolicy(plans, project, "free", "send_plan: true")
	if _, err := io.ReadAll(subscription); err != nil {
		t.Errorf("a subscription got %v after a change of plan, want a normal end", err)
	}
	if open := g.proxy.Slots()["answer"]().Used; open == 0 {
		t.Error("a plan change ended a streamed response, want it allowed to finish")
	}

	g.setPolicy(plans, project, "free", cases[2].rest)
	if _, err := io.ReadAll(streamed); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a streamed response got %v after a downgrade, want a body that is visibly incomplete", err)
	}
}
