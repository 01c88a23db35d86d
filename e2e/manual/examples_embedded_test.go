package manual

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// The projects of the app's own locks, from its policy.
const (
	cartsProject = "0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22"
	jobsProject  = "3d2f7c1e-5b94-4e07-a6d8-91c4b0e5f733"
)

// appCopy is a running copy of examples/embedded.
type appCopy struct {
	*fixture.Example

	url       string
	checkouts atomic.Int64 // number of successful checkouts
	isStopped atomic.Bool
}

func startAppCopy(t *testing.T, program, settings string) *appCopy {
	t.Helper()
	address := redistest.FreeAddr(t)
	unused := harness.New(t, nil).ClientWith(t, "") // the app needs no other gateway
	command := fmt.Sprintf("cd embedded && ADDR=%s ADA_PASSWORD=engine %s exec %s", address, settings, program)

	app := &appCopy{Example: fixture.StartExample(t, unused, "", command), url: "http://" + address}
	app.UntilPrinted(address, 1)
	return app
}

func (a *appCopy) post(ctx context.Context, path, token, form string) (status int, body string, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, a.url+path, strings.NewReader(form))
	if err != nil {
		return 0, "", err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Authorization", "Bearer "+token)

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, string(text), err
}

func (a *appCopy) logIn(t *testing.T) string {
	t.Helper()
	var session struct{ Token string }
	status, body, err := a.post(t.Context(), "/login", "", "user=ada&password=engine")
	if err != nil || status != http.StatusOK || json.Unmarshal([]byte(body), &session) != nil {
		t.Fatalf("POST /login: got %d %s and %v, want a token", status, body, err)
	}
	return session.Token
}

// keepCheckingOut sends checkouts until done is closed. Only a copy that was stopped may fail to respond.
func (a *appCopy) keepCheckingOut(t *testing.T, token string, done <-chan struct{}) {
	for {
		switch status, body, err := a.post(t.Context(), "/checkout", token, ""); {
		case status == http.StatusOK:
			a.checkouts.Add(1)
		case err != nil && a.isStopped.Load():
			return
		case status != http.StatusConflict: // a busy machine can use up the wait
			t.Errorf("POST /checkout: got %d %s and %v, want 200", status, body, err)
			return
		}

		select {
		case <-done:
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
}

func (a *appCopy) stop() {
	a.isStopped.Store(true)
	a.Signal(syscall.SIGTERM)
	a.WantSuccess()
}

var reportStart = regexp.MustCompile(`report started (due=\S+)\n`)

// awaitNextReport returns as soon as one of two copies has started a report. due identifies that report in the logs.
func awaitNextReport(t *testing.T, a, b *appCopy) (due string, runner, standby *appCopy) {
	t.Helper()
	seen := map[*appCopy]int{a: len(a.Out.String()), b: len(b.Out.String())}
	testkit.Eventually(t, "a copy starts the report", func() bool {
		runner, standby = a, b
		a, b = b, a
		match := reportStart.FindStringSubmatch(runner.Out.String()[seen[runner]:])
		if match != nil {
			due = match[1]
		}
		return match != nil
	})
	return due, runner, standby
}

func TestExample_EmbeddedStopRepeatsNoJobAndLeavesNoLock(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	secret, program := rand.Text()+rand.Text(), fixture.BuildExample(t, "embedded")
	settings := fmt.Sprintf("JWT_SECRET=%s REDIS_URL=%s REPORT_EVERY=10s", secret, harness.StartRedis(t).URL())
	first, second := startAppCopy(t, program, settings), startAppCopy(t, program, settings)

	if status, body, err := first.post(t.Context(), "/checkout", "", ""); status != http.StatusUnauthorized || !strings.Contains(body, `"detail":`) {
		t.Errorf("POST /checkout without a token: got %d %s and %v, want 401 in the app's format", status, body, err)
	}

	token, done := first.logIn(t), make(chan struct{})
	var traffic sync.WaitGroup
	stopTraffic := sync.OnceFunc(func() {
		close(done)
		traffic.Wait()
	})
	defer stopTraffic()
	for _, app := range []*appCopy{first, first, second, second} {
		traffic.Go(func() { app.keepCheckingOut(t, token, done) })
	}
	testkit.Eventually(t, "both copies serve checkouts", func() bool { return first.checkouts.Load() > 0 && second.checkouts.Load() > 0 })

	due, runner, standby := awaitNextReport(t, first, second)
	runner.stop()
	before := standby.checkouts.Load()
	testkit.Eventually(t, "the other copy keeps serving checkouts", func() bool { return standby.checkouts.Load() > before })
	stopTraffic()

	standby.UntilPrinted(due, 1)
	if out := standby.Out.String(); !strings.Contains(out, "report skipped "+due) {
		t.Errorf("the other copy printed %q, want the report skipped", regexp.MustCompile(".*"+due+".*").FindString(out))
	}
	for _, project := range []string{cartsProject, jobsProject} {
		for _, lock := range locksOf(t, standby, secret, project) {
			isStandbys := strings.Contains(lock.Holder+" ", fmt.Sprintf(" pid %d ", standby.Process.Pid))
			if lock.Key != "report.done" && !isStandbys {
				t.Errorf("after the stop: got the lock %+v, want only the job's mark and the other copy's locks", lock)
			}
		}
	}
	standby.stop()
}

func locksOf(t *testing.T, app *appCopy, secret, project string) (held []locks.Lock) {
	t.Helper()
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: uuid.MustParse(project)})
	if err != nil {
		t.Fatal(err)
	}

	for lock, err := range locks.New(app.url, key).List(t.Context(), "") {
		if err != nil {
			t.Fatal(err)
		}
		held = append(held, lock)
	}
	return held
}
