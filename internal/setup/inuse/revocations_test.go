package inuse

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/testkit"
)

var shop = uuid.UUID{1}

const (
	noFile  = ""
	noEntry = "{}"
)

// revoking returns a policy in which shop has an entry with the given revoked keys.
func revoking(keyIDs string) string {
	return fmt.Sprintf("projects: {%s: {revoked_keys: [%s]}}", shop, keyIDs)
}

// gateway connects a policy file, its Revocations and a Checker as a real gateway does.
type gateway struct {
	*Checker
	t           *testing.T
	path        string
	file        *policy.File
	revocations *Revocations
	log         testkit.Log
}

func openGateway(t *testing.T, record *fakeRecord, text string) *gateway {
	g := &gateway{t: t}
	if text != noFile {
		g.path = filepath.Join(t.TempDir(), "policy.yaml")
		g.write(text)
	}

	var err error
	g.file, err = policy.Open(g.path, g.log.Logger(), func(next *policy.Policy) error {
		if g.revocations != nil {
			g.revocations.Follow(next)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	g.revocations = NewRevocations(g.file.Current(), &g.file.Remembered, g.log.Logger())
	g.Checker = Start(Config{Record: record, Revocations: g.revocations, Timeout: time.Second, IsDown: record.isFailing, Logger: g.log.Logger()})
	t.Cleanup(g.stop)
	return g
}

// serve starts a gateway and waits until it has written its changes.
func serve(t *testing.T, record *fakeRecord, text string) *gateway {
	g := openGateway(t, record, text)
	g.NoteServing()
	g.CatchUp(t.Context())
	return g
}

func (g *gateway) stop() {
	_ = g.file.Close() // neither fails
	_ = g.Close()
}

func (g *gateway) write(text string) {
	if err := os.WriteFile(g.path, []byte(text), 0o600); err != nil {
		g.t.Fatal(err)
	}
}

// reload replaces the policy and lets a few seconds pass.
func (g *gateway) reload(text string) {
	g.write(text)
	g.file.Reload()
	time.Sleep(5 * time.Second)
	synctest.Wait()
}

// wantRevoked checks which of shop's keys a, b and c the gateway refuses.
func (g *gateway) wantRevoked(when, want string) {
	g.t.Helper()
	var got string
	for _, keyID := range []string{"a", "b", "c"} {
		if g.file.Current().Project(shop).Revoked(keyID) {
			got += keyID
		}
		if g.file.Current().Project(uuid.UUID{2}).Revoked(keyID) {
			g.t.Errorf("%s: another project's key %s is revoked", when, keyID)
		}
	}
	if got != want {
		g.t.Errorf("%s: the revoked keys are %q, want %q", when, got, want)
	}
}

func TestRevocations_OutliveTheEntryAndTheFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{}
		running := serve(t, record, noFile)
		g := serve(t, record, revoking("a"))
		g.reload(revoking("a, b"))
		serve(t, record, noFile).wantRevoked("started without the file", "ab")

		g.reload(noEntry)
		g.wantRevoked("after deleting the entry", "ab")
		serve(t, record, noEntry).wantRevoked("started without the entry", "ab")

		record.change(renewInterval, func() {})
		running.wantRevoked("on a gateway that was already running", "ab")
	})
}

func TestRevocations_ForgetKeysThatAnEntryNoLongerLists(t *testing.T) {
	for name, c := range map[string]struct {
		takeOff      func(g *gateway, record *fakeRecord) *gateway
		wantsWarning bool // a reload's own log line names the keys that it takes off a list
	}{
		"reload": {takeOff: func(g *gateway, _ *fakeRecord) *gateway {
			g.reload(revoking("a"))
			return g
		}},
		"restart": {wantsWarning: true, takeOff: func(g *gateway, record *fakeRecord) *gateway {
			g.stop()
			return serve(g.t, record, revoking("a"))
		}},
		"new entry": {wantsWarning: true, takeOff: func(g *gateway, _ *fakeRecord) *gateway {
			g.reload(noEntry)
			g.reload(revoking("a"))
			return g
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				record := &fakeRecord{}
				first := serve(t, record, revoking("a, b"))
				other := serve(t, record, noFile)

				g := c.takeOff(first, record)
				g.wantRevoked("after taking b off the list", "a")
				if warned := g.log.Count("level=WARN", shop.String()) > 0; warned != c.wantsWarning {
					t.Errorf("got the log %q, want a warning that names the project: %t", g.log.String(), c.wantsWarning)
				}

				g.reload(noEntry)
				record.change(2*renewInterval, func() {})
				g.wantRevoked("after deleting the entry too", "a")
				other.wantRevoked("on a gateway without the file", "a")
			})
		})
	}
}

func TestRevocations_SurviveGatewaysWithOtherFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{}
		g := serve(t, record, revoking("a"))
		other := serve(t, record, revoking("b"))
		other.wantRevoked("with an entry of its own", "b")

		record.change(2*renewInterval, func() {})
		other.reload(revoking("b, c"))
		serve(t, record, noFile).wantRevoked("after both gateways have synced", "abc")

		serve(t, record, revoking("b, c"))
		g.reload(noEntry)
		serve(t, record, noFile).wantRevoked("after deleting the entry just after another gateway's start", "abc")

		openGateway(t, record, revoking("")).stop()
		serve(t, record, noFile).wantRevoked("after a failed start with an old file", "abc")
	})
}

func TestRevocations_CatchUpAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{}
		g := serve(t, record, revoking("a, b"))

		record.change(0, func() { record.isDown = true })
		late := serve(t, record, noFile)
		g.reload(revoking("a, c"))
		g.reload(noEntry)
		g.wantRevoked("while the store is down", "ac")

		record.change(0, func() { record.isDown = false })
		g.CatchUp(t.Context())
		late.CatchUp(t.Context())
		late.wantRevoked("after the readiness check of a gateway that started in the outage", "ac")
	})
}

func TestRevocations_AreRestoredIfTheStoreLosesThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{}
		serve(t, record, revoking("a")).stop()
		g := serve(t, record, noFile)

		record.change(0, func() { record.names = nil })
		serve(t, record, revoking("b")).stop()
		record.change(renewInterval, func() {})
		g.wantRevoked("a minute after the loss", "ab")
		serve(t, record, noFile).wantRevoked("started a minute after the loss", "ab")
	})
}

func TestRevocations_ReportWhatTheStoreLacks(t *testing.T) {
	wantErr := func(g *gateway, when, want string) {
		g.t.Helper()
		if got := fmt.Sprint(g.revocations.Err()); !strings.Contains(got, want) {
			g.t.Errorf("%s: got the error %s, want %s", when, got, want)
		}
	}

	synctest.Test(t, func(t *testing.T) {
		var others []policy.RevokedKey
		for i := range uint64(MaxRevocations - 1) {
			others = append(others, policy.RevokedKey{Project: uuid.UUID{3}, Digest: i})
		}
		record := &fakeRecord{names: namesOf(others), isFull: true}

		g := serve(t, record, revoking("a"))
		wantErr(g, "after one failed write", "<nil>")
		record.change(outageDelay, func() {})
		wantErr(g, "while writes keep failing", "writing them failed")
		record.change(outageDelay, func() { record.isFull = false })
		wantErr(g, "with the last key that fits", "<nil>")

		g.reload(revoking("a, b"))
		wantErr(g, "with one key too many", "lacks 1")
		g.reload(revoking("b"))
		wantErr(g, "after taking a key off the list", "<nil>")

		g.reload(revoking("b, c"))
		g.reload(noEntry)
		g.wantRevoked("after deleting the entry of a key that didn't fit", "bc")
		wantErr(g, "after deleting that entry", "lacks 1")
	})
}

func TestRevocations_StoreOnlyDigests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{}
		serve(t, record, revoking("abc"))

		want := "revoked:" + shop.String() + ":ba7816bf8f01cfea" // the start of SHA-256's test vector
		if got, _ := record.InUse(t.Context()); len(got) != 2 || got[1] != want {
			t.Errorf("the store has %q, want a marker and %q", got, want)
		}
	})
}
