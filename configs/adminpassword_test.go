package configs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLoad_RefusesAMistakenAdminPassword(t *testing.T) {
	const name = "GATEWAY_ADMIN_PASSWORD"
	file := filepath.Join(t.TempDir(), "admin-password")
	if err := os.WriteFile(file, []byte("sesame"), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, test := range []struct{ name, password, file, want string }{
		{name: "file too", password: "hunter2", file: file, want: "set together with GATEWAY_ADMIN_PASSWORD_FILE"},
		{name: "variable", password: "${SECRET}", want: "was not expanded"},
		{name: "command", password: "$(cat password)", want: "was not expanded"},
		{name: "path", password: file, want: "set GATEWAY_ADMIN_PASSWORD_FILE instead"},
		{name: "two lines", password: "hunter2\nhunter3", want: "has a line break"},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, err := Load(environ(name, test.password, name+"_FILE", test.file))
			if got := fmt.Sprint(err); !strings.Contains(got, test.want) || strings.Contains(got, test.password) {
				t.Errorf("%s=%q: got error %v, want one with %q and without the value", name, test.password, err, test.want)
			}
		})
	}
}

func TestLoad_AcceptsARandomAdminPasswordAndHidesIt(t *testing.T) {
	const password = "/k3Jq8vX2mN7+L0sR5tY9wB4cF6hD1gZ" // base64 can look like a path
	s := accept(t, environ("GATEWAY_ADMIN_PASSWORD", password), "")
	if got := string(s.AdminPassword.Bytes()); got != password {
		t.Errorf("got the password %q, want %q", got, password)
	}
	if shown := fmt.Sprintf("%v %+v %#v", s.LogValue(), s, s); strings.Contains(shown, password) {
		t.Errorf("the printed settings contain the password: %s", shown)
	}

	accept(t, environ("GATEWAY_ADMIN_PASSWORD", password, "GATEWAY_JWT_SECRET", password), "GATEWAY_ADMIN_PASSWORD: an admin password is also a signing secret")
}
