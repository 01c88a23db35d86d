package console

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/records/keys"
)

func withProblems(name string, problems ...string) fleet.Gateway {
	return fleet.Gateway{Name: name, Warnings: problems, Problems: len(problems)}
}

func TestNotices_HaveOneEntryForAnOutage(t *testing.T) {
	const (
		storeDown    = health.StoreUnavailable + ": failed to connect:\n\t127.0.0.1:5432: refused"
		usageDown    = "usage can't be written: refused"
		historyDown  = "the audit history can't be written: refused"
		registryDown = "the registry can't be read, so its changes don't take effect: refused"
		registryLoss = "the registry lacks confirmed changes, so revoked keys may work: change 7"
	)
	cutOff := func(f *fixture) {
		f.store.err = errors.New("refused")
		f.keysErr = f.store.err
		f.console.Usage = unreadableUsage{f.usage}
	}

	apiDown := withProblems("gateway-1", health.RouteFailing+": the API couldn't be reached")
	for i := range 10 {
		apiDown.Instances = append(apiDown.Instances, fleet.Instance{Address: fmt.Sprint("10.0.0.", i), State: "unreachable"})
	}

	for name, c := range map[string]struct {
		gateways []fleet.Gateway
		cause    func(*fixture)
		want     []string // for each notice, parts of its title and text, separated by |
	}{
		"one database has everything": {
			[]fleet.Gateway{withProblems("gateway-1", storeDown, registryDown, historyDown, usageDown)}, cutOff,
			[]string{"The store is unavailable|connect: 127.0.0.1|the registry can't be read|the audit history|usage can't|projects at a limit|#when-the-store-is-down"},
		},
		"no request has noticed yet": {
			[]fleet.Gateway{withProblems("gateway-1", usageDown)}, cutOff,
			[]string{"The store isn't available|usage can't be written|#when-the-store-is-down"},
		},
		"only the records' server": {
			[]fleet.Gateway{withProblems("gateway-1", historyDown, usageDown)}, nil,
			[]string{"Usage can't be written|the audit history|customers are served"},
		},
		"different gateways": {
			[]fleet.Gateway{withProblems("a", storeDown), withProblems("b", usageDown)}, nil,
			[]string{"The store is unavailable|(at a)", "Usage can't be written|(at b)"},
		},
		"the API fails too": {
			[]fleet.Gateway{withProblems("gateway-1", storeDown, health.RouteFailing+": the API responded with 500")}, nil,
			[]string{"The store is unavailable", "Most requests of a route fail"},
		},
		"a loss in the registry": {
			[]fleet.Gateway{withProblems("gateway-1", storeDown, registryDown, registryLoss)}, cutOff,
			[]string{"The registry lacks confirmed changes", "The store is unavailable"},
		},
		"all instances of the API": {
			[]fleet.Gateway{apiDown}, nil,
			[]string{"Most requests of a route fail|the instance 10.0.0.0 is unreachable|and 2 more|#a-route-fails"},
		},
	} {
		f := newFixture(t)
		f.gateways = c.gateways
		if c.cause != nil {
			c.cause(f)
		}

		notices := f.wantSeverities(name, slices.Repeat([]health.Severity{health.Critical}, len(c.want))...)
		for i, n := range notices[:min(len(notices), len(c.want))] {
			for part := range strings.SplitSeq(c.want[i], "|") {
				if !strings.Contains(n.Title+n.Text, part) {
					t.Errorf("%s: got %+v, want %q in it", name, n, part)
				}
			}
		}
	}
}

func TestNotices_WarnAboutAnExpiredServiceKeyThatIsTried(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*keys.Row)
		warns  bool
	}{
		"tried yesterday":     {func(*keys.Row) {}, true},
		"tried over 7 d ago":  {func(r *keys.Row) { r.LastUsed = new(time.Now().Add(-8 * day)) }, false},
		"expired after use":   {func(r *keys.Row) { r.ExpiresAt = new(time.Now().Add(-time.Hour)) }, false},
		"anon key":            {func(r *keys.Row) { r.Role = auth.Anon }, false},
		"revoked on purpose":  {func(r *keys.Row) { r.Revoked = true }, false},
		"project is shut out": {func(r *keys.Row) { r.Denied = true }, false},
	} {
		f := newFixture(t)
		row := keys.Row{KeyID: "nightly", Role: auth.ServiceRole, ExpiresAt: new(time.Now().Add(-30 * day)), LastUsed: new(time.Now().Add(-day))}
		row.ProjectID = f.project
		c.change(&row)
		f.keys.Rows = []keys.Row{row}

		if c.warns {
			f.wantSeverities(name, health.Warning)
		} else {
			f.wantSeverities(name)
		}
	}
}
