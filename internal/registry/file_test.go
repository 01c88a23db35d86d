package registry

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

func TestPolicy_HolderReserveOfZeroOverridesThePlan(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, "plans: {pro: {holder_reserve: 2400}}")
		g.must(g.create(acme, `{"plan": "pro", "holder_reserve": 0}`))

		for _, step := range []struct {
			change string
			want   int64
		}{{`{"holder_reserve": null}`, 2400}, {`{"holder_reserve": 0}`, 0}} {
			g.must(g.patch(acme, step.change))
			if got := g.Policy().Project(acme).HolderReserve; got != step.want {
				t.Errorf("after %s, the reserve is %d, want %d", step.change, got, step.want)
			}
		}
	})
}

func TestPolicy_IncludesRegisteredProjects(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans+"unlisted_projects: deny\ndefault: {max_leases: 3}\nprojects: {LISTED: {}}")
		current := g.Policy()
		g.must(g.create(acme, `{"plan": "pro", "requests_per_month": 500, "holder_reserve": 0}`))

		p := current.Project(acme)
		got := fmt.Sprint(p.Blocked(), p.RequestsPerMinute, p.RequestsPerMonth, p.MaxLeases, p.HolderReserve, current.Projects())
		if want := "false 100 500 3 0 2"; got != want || g.Policy() != current {
			t.Errorf("blocked, the limits and the number of projects are %s, want %s from the same policy", got, want)
		}
		if !current.Sets("requests_per_month") {
			t.Error("the policy doesn't say that a project has requests_per_month, so usage wouldn't enforce it")
		}

		g.must(g.remove(acme))
		if current.Sets("requests_per_month") {
			t.Error("the policy still has requests_per_month after the only project with it was removed")
		}
	})
}

func TestPolicyFile_CanSuspendAndRevokeButNotOverrideTheRegistry(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, `{"name": "acme", "plan": "free", "suspended": "partly"}`))
		g.must(g.create(globex, `{"plan": "free"}`))
		id, byID := g.issue(globex, "")
		_, pasted := g.issue(globex, "")
		_, other := g.issue(globex, "")

		g.link.down.Store(true)
		g.setFile(plans + fmt.Sprintf("projects:\n  ACME: {plan: pro, max_leases: 1, suspended: fully}\n  GLOBEX: {revoked_keys: [%s, %s]}", id, pasted) +
			"\nunlisted_projects: allow")
		settle()

		if p := g.Policy().Project(acme); !p.Denied || p.Plan != "free" || p.Name != "acme" || p.MaxLeases == 1 {
			t.Errorf("the project is %+v, want the file's suspension and the registry's name, plan and limits", p)
		}
		g.wantAdmits("with its id in the file", byID, "401")
		g.wantAdmits("with the key itself in the file", pasted, "401")
		g.wantAdmits("with other keys in the file", other, "in")

		warnings := g.Warnings()
		if len(warnings) != 1 || !strings.HasPrefix(warnings[0], "policy.yaml:3: projects."+acme.String()) || g.log.Count("only suspended") != 1 {
			t.Errorf("the warnings are %q, want one about the fields on line 3, which is logged once", warnings)
		}
		if shown := fmt.Sprint(g.Policy().Warnings(), g.Policy().Project(globex).RevokedIDs()); strings.Contains(shown, pasted[10:20]) {
			t.Errorf("the policy shows the pasted key: %s", shown)
		}

		g.setFile(plans + "projects: {ACME: {suspended: false}}")
		if got := g.admitsSigned(acme, "k"); got != "403" {
			t.Errorf("with suspended: false in the file, the project that the registry suspends got %s, want 403", got)
		}
	})
}

func TestPolicyFile_EntryWithOnlyAllowedIPsStillNeedsTheRegistry(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		first := start(t, db, plans)
		first.must(first.create(acme, ""))

		l := &link{table: db}
		l.down.Store(true)
		g := startAt(t, l, "projects: {ACME: &list {allowed_ips: [192.0.2.1]}, MANAGER: *list, LISTED: {<<: *list, name: ours}}")
		for id, want := range map[uuid.UUID]string{acme: "503", listed: "in", manager: "in"} {
			if got := g.admitsSigned(id, "k"); got != want {
				t.Errorf("before the first load, a signed key of %s got %s, want %s", id, got, want)
			}
		}

		l.down.Store(false)
		settle()
		if p := g.Policy().Project(acme); !p.Registered || p.AllowedIPs == nil || len(g.Warnings()) > 0 {
			t.Errorf("after the first load, the project is %+v with the warnings %q; want it registered with allowed_ips, and no warning", p, g.Warnings())
		}

		result, err := g.Import(t.Context())
		g.must(err)
		if got := fmt.Sprint(result.Skipped); strings.Count(got, "it has allowed_ips") != 2 {
			t.Errorf("an import skipped %s, want both customers because of their allowed_ips", got)
		}
	})
}

func TestPolicyFile_RemovingAPlanInUseRaisesAProblem(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, `{"plan": "pro"}`))
		g.setFile("plans: {free: {}}\ndefault: {requests_per_minute: 7}")
		settle()

		problems := g.Problems()
		limit := g.Policy().Project(acme).RequestsPerMinute
		if len(problems) != 1 || !strings.Contains(problems[0].Title, "plan") || !strings.Contains(problems[0].Details, `"pro"`) || limit != 7 {
			t.Errorf("without its plan, the project has the limit %d and the problems are %v; want 7, and one that names pro", limit, problems)
		}

		g.must(g.patch(acme, `{"plan": "free"}`))
		settle()
		if problems := g.Problems(); len(problems) > 0 {
			t.Errorf("after the project moved to another plan: got the problems %v, want none", problems)
		}
	})
}

func TestPolicyFile_WarnsAboutADeniedManager(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		if warnings := start(t, db, "unlisted_projects: deny").Warnings(); len(warnings) != 1 || !strings.Contains(warnings[0], manager.String()) {
			t.Errorf("the warnings are %q, want one about the manager", warnings)
		}
	})
}

func TestImport_PreservesSettingsAndRevocations(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(globex, `{"plan": "free"}`))
		id, secret := g.issue(globex, "")

		const stays = plans + "routes: {/staff: {auth: {roles: [service_role], projects: [ROUTED]}}}\n"
		g.setFile(stays + `
unlisted_projects: allow
projects:
  MANAGER: {}
  ROUTED: {}
  ACME: {name: acme, plan: pro, holder_reserve: 0, when_store_unavailable: refuse, suspended: true, revoked_keys: [old, old]}
  GLOBEX: {plan: pro, suspended: fully, revoked_keys: [` + id + `]}`)
		before := g.policy.Load().Project(acme)

		result, err := g.Import(t.Context())
		g.must(err)
		got := fmt.Sprint(result.Added, result.Existing, len(result.Skipped), result.Revocations)
		if want := fmt.Sprint([]uuid.UUID{acme}, []uuid.UUID{globex}, 2, 2); got != want {
			t.Errorf("the added, existing and skipped projects and the revocations are %s, want %s", got, want)
		}

		rows := len(db.dump())
		if _, err := g.Import(t.Context()); err != nil || len(db.dump()) != rows {
			t.Errorf("a second import added %d changes (%v), want none", len(db.dump())-rows, err)
		}

		g.setFile(stays)
		if p := g.Policy().Project(acme); p.Limits != before.Limits || p.Suspension != "fully" || p.Name != "acme" || !p.Revoked("old") {
			t.Errorf("without its entry in the file, the imported project is %+v, want it as before: %+v", p, before)
		}
		if p := g.Policy().Project(globex); !p.Denied || p.Plan != "free" {
			t.Errorf("the project that was registered is %+v, want its own plan and the file's suspension", p)
		}
		g.wantAdmits("after the file's revocation was imported", secret, "401")
	})
}

func TestImport_KeepsARevocationListedUnderAnotherProject(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(globex, ""))
		key, err := auth.Mint(make([]byte, 32), auth.Grant{Kind: auth.ServiceRole, Project: globex, KeyID: "leaked"})
		g.must(err)

		g.setFile("projects: {ACME: {revoked_keys: [" + key + "]}}")
		_, err = g.Import(t.Context())
		g.must(err)
		g.setFile(plans)
		if got := g.admitsSigned(globex, "leaked"); got != "401" {
			t.Errorf("after the import, the key that another project's entry had revoked got %s, want 401", got)
		}
	})
}

func TestImport_AddsNothingIfAnEntryIsInvalid(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		_, err := start(t, db, "projects:\n  ACME: {name: same}\n  GLOBEX: {name: Same}").Import(t.Context())
		if !strings.Contains(fmt.Sprint(err), "policy.yaml:3") || len(db.dump()) > 0 {
			t.Errorf("importing one name twice gave %v and %d changes, want line 3 named and no change", err, len(db.dump()))
		}
	})
}
