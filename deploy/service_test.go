//go:build linux

package deploy

import (
	"maps"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
)

// machine is a folder that stands for the root of a machine with the package. Its gateway is a script.
type machine struct {
	t    *testing.T
	root string
	user string // of the service
}

func newMachine(t *testing.T) machine {
	t.Helper()
	current, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	m := machine{t: t, root: t.TempDir(), user: current.Username}
	if current.Uid == "0" { // root could read everything
		m.user = "nobody"
		run(t, "chmod", "a+rx", m.root, filepath.Dir(m.root))
	}
	run(t, "install", "-d", m.root+"/etc", m.root+"/etc/gateway", m.root+"/usr", m.root+"/usr/bin")
	for _, path := range []string{"debian/postinst", "debian/postrm", "systemd/gateway-service"} {
		m.write("/usr/bin/"+filepath.Base(path), read(t, "deploy/"+path), 0o755)
	}
	m.write("/etc/gateway/gateway.env", read(t, "deploy/systemd/gateway.env"), 0o600)
	m.run("postinst", "configure")
	return m
}

// write creates a file in which the paths and the user are those of this machine.
func (m machine) write(path, text string, mode os.FileMode) {
	m.t.Helper()
	text = strings.NewReplacer("/etc/", m.root+"/etc/", "/var/", m.root+"/var/", "/run/", m.root+"/run/", "_gateway", m.user).Replace(text)
	if err := os.WriteFile(m.root+path, []byte(text), mode); err != nil {
		m.t.Fatal(err)
	}
	if err := os.Chmod(m.root+path, mode); err != nil {
		m.t.Fatal(err)
	}
}

func (m machine) run(script string, args ...string) string {
	m.t.Helper()
	return strings.ReplaceAll(run(m.t, m.root+"/usr/bin/"+script, args...), m.root, "")
}

// asService runs a script in place of the gateway.
func (m machine) asService(script string) string {
	m.t.Helper()
	m.write("/usr/bin/gateway", "#!/bin/sh -e\n"+script, 0o755)
	return m.run("gateway-service", "check")
}

func TestServiceCommand_HasTheUserAndTheSettingsOfTheUnit(t *testing.T) {
	t.Setenv("GATEWAY_UPSTREAM", "http://of.the.caller")
	m := newMachine(t)
	if got, want := variables(m.asService("env"), ""), systemd(t, "(?:Environment=)?").environment; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := m.asService(`id -un; echo "$@"; touch /var/lib/gateway/locks.db`); got != m.user+"\ncheck" {
		t.Errorf("got %q", got)
	}
	if !strings.Contains(read(t, "deploy/systemd/gateway.service"), "\nUser=_gateway\n") {
		t.Error("the unit has another user")
	}
}

func TestServiceCommand_ReadsValuesAsSystemdDoes(t *testing.T) {
	m := newMachine(t)
	m.write("/etc/gateway/gateway.env", "; a=comment\n A = redis://h/0?a=b&c=$d;`e` \r\nB=\"two words\"\nC='it'\n\nGATEWAY_STORE=last", 0o600)
	if got := m.asService(`echo "$A|$B|$C|$GATEWAY_STORE"`); got != "redis://h/0?a=b&c=$d;`e`|two words|it|last" {
		t.Errorf("got %q", got)
	}
	m.write("/etc/gateway/gateway.env", "A=secret\\\nmore\n", 0o600)
	out, err := exec.CommandContext(t.Context(), m.root+"/usr/bin/gateway-service", "check").CombinedOutput() //nolint:gosec // our own script
	if err == nil || !strings.Contains(string(out), "A has a backslash") || strings.Contains(string(out), "secret") {
		t.Errorf("got %v, %s", err, out)
	}
}

func TestServiceCommand_ArgumentsAreRelativeToTheCaller(t *testing.T) {
	m := newMachine(t)
	m.write("/usr/bin/gateway", "#!/bin/sh -e\ncat $3", 0o755)

	t.Chdir(filepath.Dir(writeFile(t, "policy.new", "a draft that only its owner can read")))
	if got := m.run("gateway-service", "policy", "check", "policy.new"); !strings.HasPrefix(got, "a draft") {
		t.Errorf("got %q", got)
	}
}

func TestServiceCommand_SettingsAreRelativeToTheService(t *testing.T) {
	const home = "/var/lib/gateway/"
	cases := [][3]string{ // name, as written, as passed on
		{"GATEWAY_STORE", "bolt://data/locks.db", "bolt://" + home + "data/locks.db"},
		{"GATEWAY_STORE", "bolt:///srv/locks.db", "bolt:///srv/locks.db"},
		{"GATEWAY_STORE", "", "bolt://" + home + "gateway-data/locks.db"},
		{"GATEWAY_STORE", "postgres://db/a?sslrootcert=system&sslkey=k&sslcert=/c", "postgres://db/a?sslrootcert=system&sslkey=" + home + "k&sslcert=/c"},
		{"GATEWAY_AUDIT_LOG", "stdout", "stdout"},
		{"GATEWAY_POLICY_FILE", "", ""},
		{"GATEWAY_JWT_ISSUER", "issuer", "issuer"},
		{"PGPASSFILE", "pgpass", home + "pgpass"},
	}
	for field := range reflect.TypeFor[configs.Settings]().Fields() {
		if field.Tag.Get("path") != "" {
			cases = append(cases, [3]string{field.Tag.Get("env"), "file", home + "file"})
		}
	}

	m := newMachine(t)
	for _, c := range cases {
		m.write("/etc/gateway/gateway.env", c[0]+"="+c[1], 0o600)
		if got := m.asService("printenv " + c[0]); got != c[2] {
			t.Errorf("%s=%s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestPackage_LetsTheServiceReadItsSecrets(t *testing.T) {
	m := newMachine(t)
	const show = "cat /etc/gateway/jwt-secret /etc/gateway/admin-password"
	run(t, "sh", "-c", "umask 077; echo new-password > "+m.root+"/etc/gateway/admin-password") // as in the manual
	before := m.asService(show)
	if !strings.HasSuffix(before, "\nnew-password") {
		t.Errorf("got %q", before)
	}

	run(t, "chmod", "0600", m.root+"/etc/gateway/jwt-secret") // as an older package left it
	m.run("postinst", "configure", "0.0.0")
	if m.asService(show) != before {
		t.Error("an upgrade has changed a secret")
	}
	if modes := run(t, "stat", "-c", "%a", m.root+"/etc/gateway/jwt-secret", m.root+"/etc/gateway/admin-password"); modes != "640\n640" {
		t.Errorf("the modes are %q", modes)
	}
}

func TestPackage_PurgeSaysWhatItLeaves(t *testing.T) {
	m := newMachine(t)
	m.asService("true")
	if out := m.run("postrm", "remove"); out != "" {
		t.Errorf("remove: %s", out)
	}
	out := m.run("postrm", "purge")
	for _, path := range []string{"/etc/gateway/jwt-secret", "/etc/gateway/admin-password", "/var/lib/gateway", "/var/log/gateway"} {
		if _, err := os.Stat(m.root + path); err != nil || !strings.Contains(out, "left "+path+" ") {
			t.Errorf("%s: %v, in:\n%s", path, err, out)
		}
	}
	if strings.Contains(out, "/private/") {
		t.Errorf("it names a folder that doesn't exist:\n%s", out)
	}
}
