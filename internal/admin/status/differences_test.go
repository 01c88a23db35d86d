package status

import (
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/records/fleet"
)

func TestNotices_ListWhichGatewaysDiffer(t *testing.T) {
	differing := func(name, digest string, ago time.Duration) fleet.Gateway {
		return fleet.Gateway{Name: name, RevocationsDigest: digest, RevocationsDifferSince: new(time.Now().Add(-ago))}
	}
	a := fleet.Gateway{Name: "a", RevocationsDigest: "new", PolicyLoaded: time.Date(2026, 7, 1, 9, 30, 0, 0, time.UTC)}
	refusing := func(file, keys, suspensions string) fleet.Gateway {
		g := differing(file, file, time.Hour)
		g.RefusedKeysDigest = keys
		g.SuspensionsDigest = suspensions
		return g
	}
	current := refusing("new", "all", "none")
	silent := differing("gone", "older", time.Hour)
	silent.Silent = true

	for name, c := range map[string]struct {
		gateways []fleet.Gateway
		want     []string
	}{
		"revocations differ, but no gateway has noticed": {
			[]fleet.Gateway{a, {Name: "b", RevocationsDigest: "old"}},
			[]string{"warning revocations_differ|new at a (policy loaded 2026-07-01 09:30:00 UTC); old at b (no policy file)"},
		},
		"during a rollout": {[]fleet.Gateway{a, differing("b", "old", 150*time.Second)}, []string{"warning revocations_differ"}},
		"the earliest report sets the severity": {
			[]fleet.Gateway{differing("b", "old", time.Second), differing("c", "new", 3*time.Minute)}, []string{"critical revocations_differ"},
		},
		"revocations agree despite a stale report": {[]fleet.Gateway{a, differing("b", "new", time.Hour)}, nil},
		"silent gateway": {
			[]fleet.Gateway{a, differing("b", "old", time.Second), silent}, []string{"warning gateway_silent", "warning revocations_differ|!gone"},
		},

		"the store has filled in an old file": {[]fleet.Gateway{current, refusing("old", "all", "none")}, nil},
		"the store hasn't yet":                {[]fleet.Gateway{current, refusing("old", "some", "none")}, []string{"critical revocations_differ"}},
		"only suspensions differ":             {[]fleet.Gateway{current, refusing("old", "all", "one")}, []string{"critical revocations_differ"}},
		"0.30.0 has an old file":              {[]fleet.Gateway{current, refusing("old", "", "")}, []string{"critical revocations_differ"}},
		"0.30.0 has the same file":            {[]fleet.Gateway{current, refusing("new", "", "")}, nil},

		"signing keys": {
			[]fleet.Gateway{{Name: "a", KeysDigest: "k1"}, {Name: "b", KeysDigest: "k2"}, {Name: "c", KeysDigest: "k1"}},
			[]string{"warning signing_keys_differ|k1 at a, c; k2 at b"},
		},
		"policies differ among many gateways": {
			append(slices.Repeat([]fleet.Gateway{{Name: "b", PolicyVersion: "v1"}}, 12), fleet.Gateway{Name: "a"}),
			[]string{"warning policies_differ|v1 at b, b|and 2 more; no policy file at a"},
		},
	} {
		t.Run(name, func(t *testing.T) { scenario{gateways: c.gateways}.want(t, c.want...) })
	}
}
