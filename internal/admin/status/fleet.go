package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/transport/upstream"
)

// silenceCriticalFor is how long after a gateway's last report its silence is treated as critical. This is long enough
// for a monitoring check that runs every five minutes to catch it. After that, the notice is downgraded to a warning,
// since the gateway is probably gone for good.
const silenceCriticalFor = 6 * time.Minute

// Fleet is a snapshot of the gateway list.
type Fleet struct {
	Gateways []fleet.Gateway
	Problem  error // error from reading the list; if set, other gateways may be missing

	Reporting int      // number of gateways that aren't silent
	Versions  []string // distinct versions of the reporting gateways
	Policies  []string // distinct policy versions of the reporting gateways
}

// Fleet reads the list of gateways.
func (s *Status) Fleet(ctx context.Context) (f Fleet) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	f.Gateways, f.Problem = s.config.Gateways(ctx)
	for _, g := range f.Gateways {
		if !g.Silent {
			f.Reporting++
			f.Versions = appendNew(f.Versions, g.Version)
			f.Policies = appendNew(f.Policies, g.PolicyVersion)
		}
	}
	return f
}

// Failing returns a notice for each route, upstream instance and token issuer that is failing on any gateway. Unlike
// [Status.Read], it gives a failure its own notice even if another problem may have caused it.
func (f Fleet) Failing() []health.Notice {
	ofEdge := []*health.Kind{health.RouteFailing, health.InstanceFailing, health.KeysUnread}
	failing := slices.DeleteFunc(f.reported(), func(found finding) bool { return !slices.Contains(ofEdge, found.Kind()) })
	return notices(failing, f.Reporting)
}

// reported returns the problems and warnings of the gateways that aren't silent.
func (f Fleet) reported() (found []finding) {
	for _, g := range f.Gateways {
		if g.Silent {
			continue
		}

		problems := slices.Clone(g.Problems)
		for _, instance := range g.Instances {
			problems = append(problems, problemOf(instance))
		}
		for _, warning := range g.SettingWarnings() {
			problems = append(problems, health.SettingWarning.About(warning, ""))
		}
		found = append(found, findingsAt(g.Name, problems)...)
	}
	return found
}

func problemOf(instance fleet.Instance) health.Problem {
	problem := health.InstanceFailing.About(cmp.Or(instance.Address, instance.Host), instance.Service)
	problem.Title = fmt.Sprintf("the instance %s is %s", problem.Subject, instance.State)

	// The gateway finds out that an instance is back only when it has a request for it.
	if instance.State == upstream.Unreachable {
		problem.Title = fmt.Sprintf("the instance %s was unreachable at the last attempt", problem.Subject)
	}
	if instance.LastAttempt != nil {
		problem.Title += ", at " + display.Clock(time.Now(), *instance.LastAttempt) + " UTC"
	}
	return problem
}

// silences returns a finding for each gateway that has stopped reporting.
func (f Fleet) silences() (found []finding) {
	// The same gateway name can appear several times, for example after a container crashes. Sort the newest report
	// first, because mergeFindings keeps the first finding for each name.
	silent := slices.DeleteFunc(slices.Clone(f.Gateways), func(g fleet.Gateway) bool { return !g.Silent })
	slices.SortStableFunc(silent, func(a, b fleet.Gateway) int { return b.Reported.Compare(a.Reported) })
	for _, g := range silent {
		found = append(found, silence(g))
	}
	return found
}

func silence(g fleet.Gateway) finding {
	age := time.Since(g.Reported)
	details := "Its last report was " + display.Span(age) + " ago. It has crashed, or it can't reach the store"
	if g.RegistryChange != nil {
		details += " and may miss revocations"
	}
	return finding{Problem: health.GatewaySilent.About(g.Name, details+"."), downgraded: age >= silenceCriticalFor}
}
