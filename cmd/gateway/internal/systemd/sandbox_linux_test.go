package systemd

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// ourUnit is the output of systemctl show for the unit in deploy/systemd.
const ourUnit = "ProtectSystem=strict\nProtectHome=yes\nPrivateTmp=yes\nStateDirectory=gateway\nLogsDirectory=gateway\nReadWritePaths=\n"

func TestSandbox_PrivateTempDirsServeAsScratchSpace(t *testing.T) {
	for path, wantWarning := range map[string]bool{"/var/tmp": false, "/tmp/": false, "/var/tmp/uploads": true, "/srv/tmp": true} {
		got := ParseSandbox(ourUnit).Warning(Use{Setting: "TMPDIR", Path: path, IsFolder: true, Writes: true, IsScratch: true})
		if (got != "") != wantWarning {
			t.Errorf("TMPDIR=%s: got the warning %q, want one: %t", path, got, wantWarning)
		}
	}
}

func TestSandbox_WarningGivesCauseAndFix(t *testing.T) {
	for _, c := range []struct {
		name             string
		unit, path       string
		writes           bool
		obstacle, remedy string // empty if the service can use the path
	}{
		{
			name: "no sandbox",
			path: "/home/ada/policy.yaml", writes: true,
		},
		{
			name: "reading a read-only path",
			unit: ourUnit, path: "/srv/policy.yaml",
		},
		{
			name: "path that only shares a prefix with home",
			unit: ourUnit, path: "/homework/policy.yaml",
		},
		{
			name: "state directory",
			unit: ourUnit, path: "/var/lib/gateway/data/locks.db", writes: true,
		},
		{
			name: "log directory",
			unit: ourUnit, path: "/var/log/gateway/audit.jsonl", writes: true,
		},
		{
			name: "device",
			unit: ourUnit, path: "/dev/null", writes: true,
		},
		{
			name: "relative path",
			unit: ourUnit, path: "locks.db", writes: true,
		},
		{
			name: "writing to a read-only path",
			unit: ourUnit, path: "/srv/audit.jsonl", writes: true,
			obstacle: "read-only (ProtectSystem=strict)", remedy: "ReadWritePaths=/srv",
		},
		{
			name: "path that leaves the state directory",
			unit: ourUnit, path: "/var/lib/gateway/../other/db", writes: true,
			obstacle: "read-only", remedy: "ReadWritePaths=/var/lib/other",
		},
		{
			name: "path with a space",
			unit: ourUnit, path: "/srv/a b/log", writes: true,
			obstacle: "read-only", remedy: `ReadWritePaths="/srv/a b"`,
		},
		{
			name: "reading in a home directory",
			unit: ourUnit, path: "/home/ada/policy.yaml",
			obstacle: "hides /home/ada/policy.yaml (ProtectHome=yes)", remedy: "ProtectHome=read-only",
		},
		{
			name: "writing in a home directory",
			unit: ourUnit, path: "/home/ada/log", writes: true,
			obstacle: "hides", remedy: "ProtectHome=read-only and ReadWritePaths=/home/ada",
		},
		{
			name: "private tmp directory",
			unit: ourUnit, path: "/tmp/policy.yaml",
			obstacle: "(PrivateTmp=yes)", remedy: "PrivateTmp=no",
		},

		{
			name: "optional ReadWritePaths entry",
			unit: ourUnit + `ReadWritePaths=/opt -/srv/logs/ "/srv/a b"`, path: "/srv/logs/audit.jsonl", writes: true,
		},
		{
			name: "quoted ReadWritePaths entry",
			unit: ourUnit + `ReadWritePaths=/opt -/srv/logs/ "/srv/a b"`, path: "/srv/a b/log", writes: true,
		},
		{
			name: "ReadWritePaths entry that only shares a prefix with the path",
			unit: ourUnit + "ReadWritePaths=/srv/log", path: "/srv/logs/audit.jsonl", writes: true,
			obstacle: "read-only", remedy: "ReadWritePaths=/srv/logs",
		},
		{
			name: "ReadOnlyPaths inside ReadWritePaths",
			unit: ourUnit + "ReadWritePaths=/srv\nReadOnlyPaths=/srv/a", path: "/srv/a/log", writes: true,
			obstacle: "(ReadOnlyPaths)", remedy: "ReadWritePaths=/srv/a",
		},
		{
			name: "bind mount in a hidden home directory",
			unit: ourUnit + "BindReadOnlyPaths=/home/ada:/home/ada:rbind", path: "/home/ada/policy.yaml",
			obstacle: "hides", remedy: "ProtectHome=read-only",
		},
		{
			name: "bind mount in the private tmp directory",
			unit: ourUnit + "BindPaths=/mnt/a:/tmp/a:rbind", path: "/tmp/a/log", writes: true,
		},
		{
			name: "InaccessiblePaths",
			unit: ourUnit + "InaccessiblePaths=-/srv", path: "/srv/policy.yaml",
			obstacle: "(InaccessiblePaths)", remedy: "an empty InaccessiblePaths=",
		},
		{
			name: "RootDirectory",
			unit: ourUnit + "RootDirectory=/jail", path: "/srv/audit.jsonl", writes: true,
		},
		{
			name: "reading in a read-only home directory",
			unit: "ProtectHome=read-only", path: "/home/ada/policy.yaml",
		},
		{
			name: "writing in a read-only home directory",
			unit: "ProtectHome=read-only", path: "/home/ada/log", writes: true,
			obstacle: "(ProtectHome=read-only)", remedy: "ReadWritePaths=/home/ada",
		},
		{
			name: "home directory on tmpfs",
			unit: "ProtectHome=tmpfs", path: "/home/ada/policy.yaml",
			obstacle: "hides", remedy: "BindReadOnlyPaths=/home/ada",
		},
		{
			name: "bind mount in a home directory on tmpfs",
			unit: "ProtectHome=tmpfs\nBindReadOnlyPaths=/home/ada:/home/ada:rbind", path: "/home/ada/policy.yaml",
		},
		{
			name: "TemporaryFileSystem",
			unit: "TemporaryFileSystem=/srv:ro", path: "/srv/a/log", writes: true,
			obstacle: "hides", remedy: "BindPaths=/srv/a",
		},
		{
			name: "ProtectSystem=full allows srv",
			unit: "ProtectSystem=full", path: "/srv/audit.jsonl", writes: true,
		},
		{
			name: "ProtectSystem=full protects etc",
			unit: "ProtectSystem=full", path: "/etc/audit.jsonl", writes: true,
			obstacle: "(ProtectSystem=full)", remedy: "ReadWritePaths=/etc",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := ParseSandbox(c.unit).Warning(Use{Setting: "SETTING", Path: c.path, Writes: c.writes})

			isRight := strings.Contains(got, c.obstacle) && strings.Contains(got, "add "+c.remedy+" under")
			if c.obstacle == "" {
				isRight = got == ""
			}
			if !isRight {
				t.Errorf("%s (writes: %t) with %q: got %q, want %q and %q", c.path, c.writes, c.unit, got, c.obstacle, c.remedy)
			}
		})
	}
}

func TestSandbox_HandlesSymlinksAndNamedPipes(t *testing.T) {
	dir := t.TempDir()
	link, pipe := filepath.Join(dir, "link"), filepath.Join(dir, "pipe")
	if err := os.Symlink("/usr", link); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}

	if got := ParseSandbox("ProtectSystem=yes").Warning(Use{Path: link + "/new/log", Writes: true}); !strings.Contains(got, "=/usr/new ") {
		t.Errorf("writing through a link to /usr: got %q, want ReadWritePaths=/usr/new", got)
	}
	if got := ParseSandbox("ReadOnlyPaths=/").Warning(Use{Path: pipe, Writes: true}); got != "" {
		t.Errorf("writing to a named pipe: got %q, want no warning", got)
	}
}
