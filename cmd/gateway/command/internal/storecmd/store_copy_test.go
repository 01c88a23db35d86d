package storecmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/internal/setup/build"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/bolttest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestStoreCopy_ReportsWhichArgumentIsInvalid(t *testing.T) {
	dir := t.TempDir()
	for args, want := range map[string]string{
		"bolt://DIR/a": "specify two stores",
		"bolt://DIR/a bolt://DIR/b redis://:hunter2@host":    "specify two stores",
		"bolt://DIR/a bolt://DIR/b":                          "FROM: use the same store as the gateway",
		"bolt://DIR/a env:SAME":                              "FROM and TO are the same store",
		"env:UNSET bolt://DIR/b":                             "FROM: the variable after env: is empty",
		"bolt://DIR/a redis://:hunter2#@host":                "TO: invalid URL",
		"bolt://DIR/a --to-redis-mode sentinel redis://host": "master_name",
	} {
		var stderr testkit.Log
		environ := map[string]string{"SAME": "bolt://" + dir + "/a", "GATEWAY_REDIS_MODE": "cluster"}
		err := app.Run(t.Context(), cli.Env{Stdout: io.Discard, Stderr: &stderr, Environ: environ}, strings.Fields("store copy "+strings.ReplaceAll(args, "DIR", dir)))
		if got := fmt.Sprint(err, &stderr); err == nil || !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("store copy %s: got %q, want an error with %q and no password", args, got, want)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("after the failed copies: got files %v and error %v, want an empty directory", files, err)
	}
}

// watchJobsIn opens the local store at path and passes a watcher for its jobs to use.
func watchJobsIn(t *testing.T, path string, use func(*jobs.Watcher)) {
	t.Helper()
	s, err := bolttest.Open(path, func(uuid.UUID, string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // if this fails, so does the copy
	opened, err := s.OpenHistory(audit.Retention{})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close() //nolint:errcheck // likewise
	watcher := jobs.Watch(jobs.Config{
		Storage: history.UsageAndListsOf(opened).Lists, Store: s, Suspended: func(uuid.UUID) bool { return false }, Log: slog.New(slog.DiscardHandler),
	})
	defer watcher.Close(t.Context())
	use(watcher)
}

func TestStoreCopy_PreservesJobMonitoring(t *testing.T) {
	from, to, project := t.TempDir()+"/a", t.TempDir()+"/b", uuid.New()
	success := func(name, worker string, ago time.Duration) jobs.News {
		at := time.Now().Add(-ago)
		return jobs.News{Project: project, Name: name, At: at, Overdue: time.Hour, Worker: worker, StartedAt: at, EndedAt: at}
	}
	watchJobsIn(t, from, func(w *jobs.Watcher) {
		w.Note(success("backup", "before the move", 2*time.Hour))
		w.Note(success("report", "before the move", 2*time.Hour))
	})
	watchJobsIn(t, to, func(w *jobs.Watcher) { w.Note(success("report", "after the move", 0)) })

	env := cli.Env{Stdout: io.Discard, Stderr: &testkit.Log{}}
	if err := storeCopy(t.Context(), env, copyFlags{}, []string{"bolt://" + from, "bolt://" + to}); err != nil {
		t.Fatal(err)
	}
	watchJobsIn(t, to, func(w *jobs.Watcher) {
		rows, err := w.List(t.Context(), project)
		if err != nil || len(rows) != 2 || !rows[0].Overdue || rows[0].Name != "backup" || rows[1].LastSuccess.Worker != "after the move" {
			t.Errorf("jobs after the copy: got %+v, %v; want backup overdue and the later run of report", rows, err)
		}
	})
}

func TestStoreCopy_FailsIfUsageServerIsDown(t *testing.T) {
	from := t.TempDir() + "/locks.db"
	watchJobsIn(t, from, func(*jobs.Watcher) {})
	environ := map[string]string{"GATEWAY_STORE": "bolt://" + from, "GATEWAY_AUDIT_HISTORY": "redis://" + redistest.FreeAddr(t)}

	var output testkit.Log
	err := storeCopy(t.Context(), cli.Env{Stdout: &output, Stderr: &output, Environ: environ}, copyFlags{}, []string{"env:GATEWAY_STORE", "bolt://" + from + ".backup"})
	if !strings.Contains(fmt.Sprint(err), "not all usage") || strings.Contains(fmt.Sprint(err, &output), "copied and verified") {
		t.Errorf("the backup returned %v and said:\n%s\nwant an error about usage", err, &output)
	}
}

func TestStoreCopy_CopiesButFailsWhileAGatewayRuns(t *testing.T) {
	live, target := redistest.Start(t).URL(), "bolt://"+t.TempDir()+"/locks.db"
	c := newCustomer(t, live, live)
	g := clitest.StartGateway(t, map[string]string{"GATEWAY_STORE": live})
	run := func(from, to string) (stdout string, err error) {
		var printed testkit.Log
		err = storeCopy(t.Context(), cli.Env{Stdout: &printed, Stderr: io.Discard}, copyFlags{}, []string{from, to})
		return printed.String(), err
	}

	testkit.Eventually(t, "the gateway has written its heartbeat", func() bool {
		_, err := run(live, "bolt://"+t.TempDir()+"/locks.db")
		return err != nil
	})
	for from, to := range map[string]string{live: target, redistest.Start(t).URL(): live} {
		stdout, err := run(from, to)
		clitest.WantTexts(t, fmt.Sprint(err), "don't switch stores yet", build.Instance())
		if stdout != "" {
			t.Errorf("copying %s to %s: got the output %q, want no success line", from, to, stdout)
		}
	}
	c.wantLockAndBill(target, target)

	g.ShutDown()
	if stdout, err := run(live, target); err != nil || !strings.Contains(stdout, "copied and verified") {
		t.Errorf("copying after a clean stop: got %q and the error %v, want the success line", stdout, err)
	}
}

// unreadableLists fails every read of a whole list.
type unreadableLists struct {
	lists.Storage
	err error
}

func (l unreadableLists) Rows(context.Context, string, string) ([]lists.Row, error) {
	return nil, l.err
}

func TestStoreCopy_IgnoresOnlyMissingTableErrors(t *testing.T) {
	for failure, wantsError := range map[error]bool{storeerr.ErrNoTables: false, io.ErrUnexpectedEOF: true} {
		from, to := history.UsageAndListsOf(nil), history.UsageAndListsOf(nil)
		from.Lists = unreadableLists{err: failure}

		for what, err := range map[string]error{
			"usage": copyUsage(t.Context(), from, to, "", io.Discard),
			"jobs":  copyJobs(t.Context(), from.Lists, to.Lists, io.Discard),
			"keys":  copyKeys(t.Context(), from.Lists, to.Lists, io.Discard),
		} {
			if (err != nil) != wantsError {
				t.Errorf("copying %s after %q returned %v, want an error: %v", what, failure, err, wantsError)
			}
		}
	}
}

func TestStoreCopy_ReportsWhatWasNotCopied(t *testing.T) {
	from := t.TempDir() + "/backup.db"
	watchJobsIn(t, from, func(*jobs.Watcher) {})
	if err := os.RemoveAll(from + ".usage"); err != nil {
		t.Fatal(err)
	}

	var output testkit.Log
	env := cli.Env{Stdout: io.Discard, Stderr: &output, Environ: map[string]string{"GATEWAY_REGISTRY": "bolt://" + from + ".registry"}}
	err := storeCopy(t.Context(), env, copyFlags{}, []string{"bolt://" + from, "bolt://" + t.TempDir() + "/locks.db"})
	for _, want := range []string{"warning: no usage was copied because " + from + ".usage is missing", "doesn't copy the customer registry"} {
		if err != nil || !strings.Contains(output.String(), want) {
			t.Errorf("a restore from one file returned %v and said:\n%s\nwant %q", err, &output, want)
		}
	}
}

func TestCopyUsage_CopiesRecordedGaps(t *testing.T) {
	from, to := history.UsageAndListsOf(nil), history.UsageAndListsOf(nil)
	gap := lists.Row{
		Key:   lists.Key{Group: "lost", Name: "2026-12-01"},
		Value: []byte(`{"cause":"lost","from":"2026-12-01T10:00:00Z","until":"2026-12-01T11:00:00Z"}`),
	}
	if err := errors.Join(from.Lists.Put(t.Context(), "usage_gaps", gap), copyUsage(t.Context(), from, to, "", io.Discard)); err != nil {
		t.Fatal(err)
	}
	if rows, err := to.Lists.Rows(t.Context(), "usage_gaps", ""); len(rows) != 1 || !bytes.Equal(rows[0].Value, gap.Value) {
		t.Errorf("gaps in the target: got %s, %v; want the source's one gap", rows, err)
	}
}
