package policy

import (
	"strings"
	"testing"
)

func TestRevocationsDigest_CoversOnlyRevokedKeysAndSuspensions(t *testing.T) {
	digestOf := func(projects string) string {
		return parse(t, "projects: {"+strings.ReplaceAll(projects, "#", "00000000-0000-4000-8000-00000000000")+"}").RevocationsDigest()
	}

	const base = "#1: {revoked_keys: [a, b]}, #2: {suspended: partly}"
	const released = "3e8628b7a12a" // the digest of base, which must not change between releases
	for projects, wantSame := range map[string]bool{
		base: true,
		"#2: {suspended: partly}, #1: {revoked_keys: [b, a, a], max_leases: 1}": true,
		base + ", #3: {suspended: false, allowed_ips: 10.0.0.0/8}":              true,

		"#1: {revoked_keys: [a]}, #2: {suspended: partly}":                       false,
		"#1: {revoked_keys: ['a b']}, #2: {suspended: partly}":                   false,
		"#3: {revoked_keys: [a, b]}, #2: {suspended: partly}":                    false,
		"#1: {revoked_keys: [a, b]}, #2: {suspended: fully}":                     false,
		"#1: {revoked_keys: [a, b]}, #2: {suspended: true}":                      false,
		"#1: {revoked_keys: [a, b]}, #2: {}":                                     false,
		"#1: {revoked_keys: [a, b], suspended: partly}, #2: {suspended: partly}": false,
	} {
		if got := digestOf(projects); (got == released) != wantSame {
			t.Errorf("projects %s: got digest %s, want it to equal %s: %t", projects, got, released, wantSame)
		}
	}

	var withoutFile *Policy
	if got, want := withoutFile.RevocationsDigest(), digestOf("#1: {revoked_keys: []}"); got != want {
		t.Errorf("without a file: got digest %q, want %q, as for an empty list", got, want)
	}
}

func TestSuspensionsDigest_IgnoresRevokedKeys(t *testing.T) {
	digestOf := func(projects string) string {
		return parse(t, "projects: {"+strings.ReplaceAll(projects, "#", "00000000-0000-4000-8000-00000000000")+"}").SuspensionsDigest()
	}

	base := digestOf("#1: {suspended: partly}")
	for projects, wantSame := range map[string]bool{
		"#1: {suspended: partly, revoked_keys: [a]}, #2: {revoked_keys: [b]}": true,

		"#1: {suspended: fully}":  false,
		"#2: {suspended: partly}": false,
		"#1: {}":                  false,
	} {
		if got := digestOf(projects); (got == base) != wantSame {
			t.Errorf("projects %s: got digest %s, want it to equal %s: %t", projects, got, base, wantSame)
		}
	}
}
