package configs

import "testing"

func TestHosts(t *testing.T) {
	for text, want := range map[string]string{
		"gateway.internal":       "gateway.internal",
		" a.example , ::1":       "a.example,::1",
		"a.example:9090":         "",
		"http://a.example":       "",
		"*.example":              "",
		"a.example,,b.example":   "",
		"a.example b.example":    "",
		"[::1]":                  "",
		"gateway.internal/ready": "",
	} {
		var hosts Hosts
		if err := hosts.UnmarshalText([]byte(text)); (err == nil) != (want != "") || hosts.String() != want {
			t.Errorf("parsing %q: got %q, %v; want %q", text, hosts, err, want)
		}
	}
}
