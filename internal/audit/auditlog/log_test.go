package auditlog

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/testkit"
)

// eventKinds lists which events may be delayed for batching. A crash would lose the delayed events.
var eventKinds = map[string]struct {
	event   audit.Event
	mayWait bool
}{
	"a forwarded request":     {audit.Event{Operation: audit.Forward, Status: http.StatusOK}, true},
	"a fenced request":        {audit.Event{Operation: audit.Forward, Status: http.StatusOK, LockKey: "report"}, false},
	"a refusal":               {audit.Event{Operation: audit.Forward, Status: http.StatusTooManyRequests, Code: "rate_limited"}, false},
	"an API error":            {audit.Event{Operation: audit.Forward, Status: http.StatusNotFound}, false},
	"an interrupted response": {audit.Event{Operation: audit.Forward, Status: http.StatusOK, Code: "response_incomplete"}, false},
	"a summary":               {audit.Event{Operation: audit.Forward, Status: http.StatusOK, Summary: "9 more"}, false},
	"a list of locks":         {audit.Event{Operation: "list", Status: http.StatusOK}, false},
	"an acquire":              {audit.Event{Operation: "acquire", Status: http.StatusCreated, LockKey: "report"}, false},
	"a registry change":       {audit.Event{Operation: "registry", Status: http.StatusOK}, false},
}

func TestLog_DelaysOnlySuccessfulForwardedRequests(t *testing.T) {
	for name, c := range eventKinds {
		synctest.Test(t, func(t *testing.T) {
			out := &testkit.Log{}
			l := New(out, Config{Keep: func(*audit.Entry) {}})
			defer l.Close(t.Context()) //nolint:errcheck // can't fail without a file

			l.Add(c.event)
			time.Sleep(5 * time.Millisecond)
			if waits := out.Count("") == 0; waits != c.mayWait {
				t.Errorf("the log line for %s is still unwritten after 5 ms: %t, want %t", name, waits, c.mayWait)
			}
		})
	}
}

func TestArchive_DelaysOnlySuccessfulForwardedRequests(t *testing.T) {
	for name, c := range eventKinds {
		synctest.Test(t, func(t *testing.T) {
			a := newSharedArchive(t, &freezable{}, io.Discard)
			synctest.Wait()

			for round := range 3 {
				a.Add(audit.NewEntry(audit.Event{Operation: audit.Forward, Status: http.StatusOK}))
				a.Add(audit.NewEntry(c.event))
				added := time.Now()
				for a.Waiting() > 0 {
					time.Sleep(writeInterval)
					synctest.Wait()
				}

				want := writeInterval
				if c.mayWait {
					want = 750 * time.Millisecond // the manual guarantees at most a second
				}
				if took := time.Since(added); took != want {
					t.Errorf("round %d: %s reached the history after %v, want %v", round, name, took, want)
				}
			}
		})
	}
}

func TestLog_MasksSecretsInNamesAndMethods(t *testing.T) {
	out := &testkit.Log{}
	l := New(out, Config{Keep: func(e *audit.Entry) { _, _ = out.Write(e.Line) }})
	name := "sync:" + issuedkey.New("sk-")
	event := audit.Event{LockKey: name, Holder: name, Requester: name, Method: uuid.NewString()}

	l.Add(event)
	if err := errors.Join(l.Begin(event), l.Close(t.Context())); err != nil {
		t.Fatal(err)
	}
	got := out.String()
	if strings.Count(got, mask.Name(name)) != 3*3 || strings.Contains(got, issuedkey.Marker) {
		t.Errorf("want three masked names each in the history, the log and the first line, but got\n%s", got)
	}
	if strings.Count(got, `"method":"[token]"`) != 3 {
		t.Errorf("with a lock token as the method, want it masked in all three events, but got\n%s", got)
	}
}

// stalledLog blocks every write until resume is closed.
type stalledLog struct {
	bytes.Buffer
	resume chan struct{}
}

func (l *stalledLog) Write(p []byte) (int, error) {
	<-l.resume
	return l.Buffer.Write(p)
}

func TestLog_StalledLogKeepsLockLinesAndReportsTheRest(t *testing.T) {
	const flood = 30_000 // more than the queue holds
	out := &stalledLog{resume: make(chan struct{})}
	l := New(out, Config{Keep: func(*audit.Entry) {}, Logger: slog.New(slog.DiscardHandler)})
	for _, step := range []struct {
		class  audit.Class
		events int
	}{{audit.Routine, flood}, {audit.Forwarded, 10}, {audit.Renewal, flood}, {audit.Ownership, 10}} {
		e := historytest.Event(step.class, time.Now())
		for range step.events {
			l.Add(e)
		}
	}
	close(out.resume)
	if err := l.Close(t.Context()); err != nil {
		t.Fatal(err)
	}

	written := map[audit.Class]int64{}
	for line := range bytes.Lines(out.Bytes()) {
		e, err := audit.ParseEntry(line)
		if err != nil {
			t.Fatal(err)
		}
		written[e.Class()] += max(1, e.Dropped)
	}
	missing := 2*flood - written[audit.Routine] - written[audit.Renewal]
	if written[audit.Forwarded] != 10 || written[audit.Ownership] != 10 || missing == 0 || written[audit.Gap] != missing {
		t.Errorf("got the lines %v, want all 10 fenced requests and acquires, and a gap of the %d missing lines", written, missing)
	}
}
