package storecmd

import (
	"context"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/registry/changes/changestest"
	"github.com/project-locks/gateway/internal/setup/build"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// withStorage opens the registry at url, creating it if necessary, and passes it to use.
func withStorage(t testing.TB, url string, use func(changes.Storage)) {
	t.Helper()
	settings, err := configs.LoadStore(map[string]string{"GATEWAY_REGISTRY": url})
	if err != nil {
		t.Fatal(err)
	}
	storage, err := directstore.OpenRegistryWriter(settings)
	if err != nil {
		t.Fatal(err)
	}

	defer storage.Close() //nolint:errcheck // if this fails, so does the next open
	use(storage)
}

// runRegistryCommand runs gateway registry and returns its output followed by its error.
func runRegistryCommand(t *testing.T, environ map[string]string, args ...string) (output string, ok bool) {
	t.Helper()
	var out testkit.Log
	err := app.Run(t.Context(), cli.Env{Stdout: &out, Stderr: &out, Environ: environ}, append([]string{"registry"}, args...))
	if err != nil {
		fmt.Fprint(&out, err)
	}
	return out.String(), err == nil
}

func TestRegistryCopy_ThroughPostgresAndBack(t *testing.T) {
	first := "bolt://" + t.TempDir() + "/registry.db"
	last := "bolt://" + t.TempDir() + "/registry.db"
	environ := map[string]string{"DB": pgtest.Start(t).URL()}
	var list []changes.Change
	withStorage(t, first, func(s changes.Storage) { list = changestest.Fill(t, s, 3) })

	for _, step := range []struct {
		from, to, requireStandby string
		want                     string
	}{
		{from: "env:DB", to: last, want: "the registry is missing or empty"},
		{from: first, to: "env:DB", requireStandby: "true", want: "no synchronous standby"},
		{from: first, to: "env:DB", want: "(changes: 3)"},
		{from: first, to: "env:DB", want: "(changes: 3)"},
		{from: "env:DB", to: last, requireStandby: "true", want: "(changes: 3)"},
	} {
		environ["GATEWAY_POSTGRES_REQUIRE_STANDBY"] = step.requireStandby
		got, ok := runRegistryCommand(t, environ, "copy", step.from, step.to)
		if ok != (step.want == "(changes: 3)") || !strings.Contains(got, step.want) || strings.Contains(got, pgtest.Password) {
			t.Errorf("registry copy %+v: got %q and success=%t, want %q and no password", step, got, ok, step.want)
		}
	}
	withStorage(t, last, func(s changes.Storage) { changestest.Want(t, s, list) })
}

func TestRegistryCopy_ReportsWhichArgumentIsInvalid(t *testing.T) {
	dir := t.TempDir()
	environ := map[string]string{"SAME": "bolt://" + dir + "/a"}
	for args, want := range map[string]string{
		"bolt://DIR/a": "specify two registries",
		"bolt://DIR/a bolt://DIR/b postgres://u:hunter2@host/db": "specify two registries",
		"bolt://DIR/a bolt://DIR/b":                              "FROM: the registry is missing or empty",
		"bolt://DIR/a env:SAME":                                  "the same registry",
		"env:UNSET bolt://DIR/b":                                 "FROM: the variable after env: is empty",
		"DIR/a bolt://DIR/b":                                     "FROM: not a registry URL",
		"bolt://DIR/a redis://:hunter2@host":                     "TO: Redis can lose",
	} {
		got, ok := runRegistryCommand(t, environ, strings.Fields("copy "+strings.ReplaceAll(args, "DIR", dir))...)
		if ok || !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("registry copy %s: got %q, want a failure with %q and no password", args, got, want)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("after the failed copies: got files %v and error %v, want an empty directory", files, err)
	}
}

// afterAppend is a storage that calls a function after each append.
type afterAppend struct {
	changes.Storage
	then func()
}

func (a afterAppend) Append(ctx context.Context, last changes.Position, added []changes.Change) error {
	defer a.then()
	return a.Storage.Append(ctx, last, added)
}

func TestRegistryCopy_FailsIfSourceChanges(t *testing.T) {
	withStorage(t, "bolt://"+t.TempDir()+"/from", func(source changes.Storage) {
		last := changestest.Fill(t, source, 2)[1].Position
		changeSource := func() { _ = source.Append(t.Context(), last, changestest.After(last, 1)) } // if this fails, the copy succeeds and the test fails

		withStorage(t, "bolt://"+t.TempDir()+"/to", func(target changes.Storage) {
			_, err := copyUnchanged(t.Context(), source, afterAppend{target, changeSource})
			if err == nil || !strings.Contains(err.Error(), "missing the changes after number 2") {
				t.Errorf("copying a registry that changes: got %v, want an error that names the last copied change", err)
			}
		})
	})
}

func TestRegistryCopy_RefusesATargetWithOtherChanges(t *testing.T) {
	from := "bolt://" + t.TempDir() + "/from"
	withStorage(t, from, func(s changes.Storage) { changestest.Fill(t, s, 2) })

	for n := 1; n <= 3; n++ {
		to := "bolt://" + t.TempDir() + "/to"
		var list []changes.Change
		withStorage(t, to, func(s changes.Storage) { list = changestest.Fill(t, s, n) })
		if got, ok := runRegistryCommand(t, nil, "copy", from, to); ok || !strings.Contains(got, "the target already has changes") {
			t.Errorf("copying to a registry with %d other changes: got %q and success=%t, want a refusal", n, got, ok)
		}
		withStorage(t, to, func(s changes.Storage) { changestest.Want(t, s, list) })
	}
}

func TestRegistryCopy_CopiesButFailsWhileAGatewayRuns(t *testing.T) {
	from := pgtest.Start(t).URL()
	var list []changes.Change
	withStorage(t, from, func(s changes.Storage) { list = changestest.Fill(t, s, 2) })

	for name, environ := range map[string]map[string]string{
		"shared store":     {"GATEWAY_STORE": from},
		"local store":      {"GATEWAY_STORE": "bolt://" + t.TempDir() + "/locks.db"},
		"separate history": {"GATEWAY_STORE": "bolt://" + t.TempDir() + "/locks.db", "GATEWAY_AUDIT_HISTORY": redistest.Start(t).URL()},
	} {
		to := "bolt://" + t.TempDir() + "/registry.db"
		g := clitest.StartGateway(t, maps.Clone(environ))
		var got string
		testkit.Eventually(t, name+": the copy fails", func() (ok bool) {
			got, ok = runRegistryCommand(t, environ, "copy", from, to)
			return !ok
		})
		clitest.WantTexts(t, got, "don't switch registries yet")
		if name != "local store" {
			clitest.WantTexts(t, got, build.Instance())
		}
		withStorage(t, to, func(s changes.Storage) { changestest.Want(t, s, list) })

		last := list[len(list)-1].Position
		late := changestest.After(last, 1)
		list = append(list, late...)
		withStorage(t, from, func(s changes.Storage) {
			if err := s.Append(t.Context(), last, late); err != nil {
				t.Fatal(err)
			}
		})

		g.ShutDown()
		if got, ok := runRegistryCommand(t, environ, "copy", from, to); !ok || strings.Contains(got, "warning") {
			t.Errorf("%s: copying after a clean stop: got %q and success=%t, want success without a warning", name, got, ok)
		}
		withStorage(t, to, func(s changes.Storage) { changestest.Want(t, s, list) })
	}

	got, _ := runRegistryCommand(t, nil, "copy", from, "bolt://"+t.TempDir()+"/registry.db")
	clitest.WantTexts(t, got, "can't tell whether the gateways have stopped", "copied")
}
