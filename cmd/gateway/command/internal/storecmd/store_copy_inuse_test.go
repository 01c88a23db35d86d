package storecmd

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/setup/inuse"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/bolttest"
)

func TestStoreCopy_CopiesWhatIsInUse(t *testing.T) {
	from, to := t.TempDir()+"/a", t.TempDir()+"/b"
	with := func(path string, use func(backend.Backend) error) {
		s, err := bolttest.Open(path, func(uuid.UUID, string) {})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // if this fails, so does the next step
		if err := use(s); err != nil {
			t.Fatal(err)
		}
	}
	names := []string{inuse.Registry.Name, "revoked:" + cli.ExampleProject + ":ba7816bf8f01cfea"}
	with(from, func(s backend.Backend) error { return s.AddInUse(t.Context(), names...) })

	// The command's own history must not be recorded.
	var stderr testkit.Log
	env := cli.Env{Stdout: io.Discard, Stderr: &stderr, Environ: map[string]string{"GATEWAY_AUDIT_HISTORY": "redis://127.0.0.1:1"}}
	if err := storeCopy(t.Context(), env, copyFlags{}, []string{"bolt://" + from, "bolt://" + to}); err != nil || !strings.Contains(stderr.String(), "used GATEWAY_REGISTRY") {
		t.Fatalf("store copy: got error %v and output %q, want a note about the registry", err, &stderr)
	}

	with(to, func(s backend.Backend) error {
		got, err := s.InUse(t.Context())
		if !slices.Equal(got, names) {
			t.Errorf("the target records %q, want only %q", got, names)
		}
		return err
	})
}
