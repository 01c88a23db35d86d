package command

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Another user may have put a secret there that they know.
func TestDev_RefusesFilesOfOtherUsers(t *testing.T) {
	const otherUser = 65534
	for name, c := range map[string]struct {
		folder, secret os.FileMode
		owner          func(data string) (path string) // what belongs to another user
		want           string
	}{
		"folder of another user":      {0o700, 0o600, func(data string) string { return data }, "belongs to another user"},
		"secret of another user":      {0o700, 0o600, func(data string) string { return filepath.Join(data, secretName) }, "belongs to another user"},
		"folder that others can edit": {0o777, 0o600, nil, "chmod go-w"},
		"secret that others can edit": {0o700, 0o620, nil, "chmod go-w"},
	} {
		t.Run(name, func(t *testing.T) {
			data := filepath.Join(t.TempDir(), "data")
			secret := filepath.Join(data, secretName)
			for _, err := range []error{
				os.Mkdir(data, 0o700), os.WriteFile(secret, []byte(strings.Repeat("known ", 10)), 0o600),
				os.Chmod(secret, c.secret), os.Chmod(data, c.folder),
			} {
				if err != nil {
					t.Fatal(err)
				}
			}
			if c.owner != nil {
				if os.Getuid() != 0 {
					t.Skip("only root can give files away")
				}
				if err := os.Chown(c.owner(data), otherUser, otherUser); err != nil {
					t.Fatal(err)
				}
			}
			// If it started, it would fail because of the address.
			p := process{environ: map[string]string{"GATEWAY_ADDR": "nowhere"}, stdout: io.Discard, stderr: io.Discard}
			if err := p.command(t.Context(), []string{"dev", "--data", data}); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}
