package status

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/storage/backend"
)

func TestNotices_NameEachGatewayThatFoundAConflict(t *testing.T) {
	const day = 24 * time.Hour
	finder := func(name string, ago time.Duration) fleet.Gateway {
		return fleet.Gateway{Name: name, LastConflict: time.Now().Add(-ago)}
	}
	own := func(ago time.Duration) backend.Recoveries {
		at := time.Now().Add(-ago)
		return backend.Recoveries{Count: 1, Conflicts: 3, LastConflict: at, Last: backend.Recovery{At: at, Conflicts: 3}}
	}
	crashed := finder("b", 20*time.Minute)
	crashed.Silent = true
	crashed.Reported = crashed.LastConflict

	for name, c := range map[string]struct {
		scenario scenario
		want     []string
	}{
		"other gateways": {
			scenario: scenario{gateways: []fleet.Gateway{{Name: "a"}, finder("b", 0), finder("c", 2*time.Hour)}},
			want:     []string{"critical recovery_conflicts|found by b, c.|two owners|!this gateway"},
		},
		"this gateway and another": {
			scenario: scenario{recoveries: own(2 * time.Hour), gateways: []fleet.Gateway{finder("a", 2*time.Hour), finder("b", 0)}},
			want:     []string{"critical recovery_conflicts|Conflicts: 3.|found by a, b."},
		},
		"over an hour ago": {
			scenario: scenario{gateways: []fleet.Gateway{finder("b", 2*time.Hour)}},
			want:     []string{"warning recovery_conflicts|found by b."},
		},
		"over a week ago": {
			scenario: scenario{gateways: []fleet.Gateway{finder("b", 8*day)}},
			want:     nil,
		},
		"a new conflict doesn't revive an expired one": {
			scenario: scenario{recoveries: own(8 * day), gateways: []fleet.Gateway{finder("a", 8*day), finder("b", 0)}},
			want:     []string{"critical recovery_conflicts|found by b.|!Conflicts: 3"},
		},
		"the finder crashed": {
			scenario: scenario{gateways: []fleet.Gateway{crashed}},
			want:     []string{"critical recovery_conflicts|found by b.", "warning gateway_silent"},
		},
		"this gateway's store has no recovery": {
			scenario: scenario{cannotRecover: true, gateways: []fleet.Gateway{finder("b", 0)}},
			want:     []string{"critical recovery_conflicts|found by b."},
		},
	} {
		t.Run(name, func(t *testing.T) { c.scenario.want(t, c.want...) })
	}
}
