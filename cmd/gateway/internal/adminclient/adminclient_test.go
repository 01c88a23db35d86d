package adminclient

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestURL_ChoosesThePassword(t *testing.T) {
	file := filepath.Join(t.TempDir(), "admin-password")
	if err := os.WriteFile(file, []byte("from-file\nolder-password\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, test := range []struct {
		name           string
		flags          Flags
		password, file string // the two variables
		want           string
	}{
		{name: "none", want: "http://127.0.0.1:9090"},
		{name: "variable", password: "sesame", want: "http://admin:sesame@"},
		{name: "quotes that the gateway strips too", password: `"sesame"`, want: "http://admin:sesame@"},
		{name: "file", file: file, want: "http://admin:from-file@"},
		{name: "flag overrides the variable", flags: Flags{PasswordFile: file}, password: "sesame", want: "http://admin:from-file@"},
		{name: "URL overrides the variable", flags: Flags{Address: "me:mine@host"}, password: "sesame", want: "http://me:mine@host"},
		{name: "both variables", password: "sesame", file: file, want: "set together with GATEWAY_ADMIN_PASSWORD_FILE"},
	} {
		t.Run(test.name, func(t *testing.T) {
			u, err := test.flags.URL(map[string]string{"GATEWAY_ADMIN_PASSWORD": test.password, "GATEWAY_ADMIN_PASSWORD_FILE": test.file})
			if !strings.Contains(fmt.Sprint(u, err), test.want) {
				t.Errorf("%+v: got the URL %v and error %v, want %q", test, u, err, test.want)
			}
		})
	}
}

func TestURL_ReadsAFileThatOnlyARunningGatewayAccepts(t *testing.T) {
	for _, test := range []struct{ name, file, want string }{
		{name: "rotation from a passphrase", file: "open sesame\nnew-password\n", want: "new-password"},
		{name: "note below the password", file: "new-password\nRotated in March\n", want: "new-password"},
		{name: "rotation between passphrases", file: "open sesame\nopen barley\n", want: "open sesame"},
	} {
		t.Run(test.name, func(t *testing.T) {
			flags := Flags{PasswordFile: filepath.Join(t.TempDir(), "admin-password")}
			if err := os.WriteFile(flags.PasswordFile, []byte(test.file), 0o600); err != nil {
				t.Fatal(err)
			}

			if got, err := flags.findPassword(nil); got != test.want {
				t.Errorf("reading %q: got the password %q and error %v, want %q", test.file, got, err, test.want)
			}
		})
	}
}
