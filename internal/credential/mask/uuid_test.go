package mask

import "testing"

func TestTokensAndUUIDs(t *testing.T) {
	for path, want := range map[string]string{
		"/6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11/renew":       "/[uuid]/renew",
		"/job-6F1C1A52-8A53-4C2B-9A0E-0D3D6D0F4A11":         "/job-[uuid]",
		"/%7B6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11%7D":       "/%7B[uuid]%7D",
		"/6f1c1a52%2D8a53%2d4c2b%252D9a0e_0d3d6d0f4a11":     "/[uuid]",
		"/6f1c1a528a534c2b9a0e0d3d6d0f4a11":                 "/[uuid]",
		"/face6f1c1a528a534c2b9a0e0d3d6d0f4a11":             "/[uuid]",
		"/sk-lockgw_6f1c1a528a534c2b9a0e0d3d6d0f4a11ZZZZZZ": "/sk-[token]",
		"/reports/2026-12-31/deadbeef":                      "/reports/2026-12-31/deadbeef",
	} {
		if got := TokensAndUUIDs(path); got != want {
			t.Errorf("TokensAndUUIDs(%q) = %q, want %q", path, got, want)
		}
	}
}
