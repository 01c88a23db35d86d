package revocations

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
	"github.com/project-locks/gateway/internal/storage/nameset"
	"github.com/project-locks/gateway/internal/storage/nameset/namesettest"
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

// gateway connects a policy file, its Set and a store as a real gateway does.
type gateway struct {
	*nameset.Follower
	t           *testing.T
	path        string
	file        *policy.File
	revocations *Set
	log         testkit.Log
}

func openGateway(t *testing.T, record *namesettest.Storage, text string) *gateway {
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

	g.revocations = New(g.file.Current(), &g.file.Remembered)
	g.Follower = record.Follow(t, g.revocations)
	t.Cleanup(g.stop)
	return g
}

// serve starts a gateway and waits until it has written its changes.
func serve(t *testing.T, record *namesettest.Storage, text string) *gateway {
	g := openGateway(t, record, text)
	g.AllowWrites()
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
		record := &namesettest.Storage{}
		running := serve(t, record, noFile)
		g := serve(t, record, revoking("a"))
		g.reload(revoking("a, b"))
		serve(t, record, noFile).wantRevoked("started without the file", "ab")

		g.reload(noEntry)
		g.wantRevoked("after deleting the entry", "ab")
		serve(t, record, noEntry).wantRevoked("started without the entry", "ab")

		record.Change(nameset.RereadInterval, func() {})
		running.wantRevoked("on a gateway that was already running", "ab")
	})
}

func TestRevocations_SurviveARollback(t *testing.T) {
	for name, rollBack := range map[string]func(g *gateway, record *namesettest.Storage) *gateway{
		"reload": func(g *gateway, _ *namesettest.Storage) *gateway {
			g.reload(revoking("a"))
			return g
		},
		"restart": func(g *gateway, record *namesettest.Storage) *gateway {
			g.stop()
			return serve(g.t, record, revoking("a"))
		},
		"new entry": func(g *gateway, _ *namesettest.Storage) *gateway {
			g.reload(noEntry)
			g.reload(revoking("a"))
			return g
		},
		"another gateway with an older file": func(g *gateway, record *namesettest.Storage) *gateway { return serve(g.t, record, revoking("")) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				record := &namesettest.Storage{}
				first := serve(t, record, revoking("a, b"))

				g := rollBack(first, record)
				g.wantRevoked("after taking b off the list", "ab")

				record.Change(2*nameset.RereadInterval, func() {})
				g.stop()
				first.stop()
				serve(t, record, revoking("")).wantRevoked("started after all others have stopped", "ab")
			})
		})
	}
}

func TestRevocations_AreStoredOnlyByAServingGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &namesettest.Storage{}
		failed := openGateway(t, record, revoking("a"))
		record.Change(2*nameset.RereadInterval, func() {})
		failed.stop()
		serve(t, record, noFile).wantRevoked("after a failed start with the wrong file", "")

		brief := openGateway(t, record, revoking("b"))
		brief.AllowWrites()
		brief.stop()
		serve(t, record, noFile).wantRevoked("after a gateway has served for a moment", "b")
	})
}

func TestRevocations_CatchUpAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &namesettest.Storage{}
		g := serve(t, record, revoking("a, b"))

		record.Change(0, func() { record.IsDown = true })
		late := serve(t, record, noFile)
		g.reload(revoking("a, c"))
		g.reload(noEntry)
		g.wantRevoked("while the store is down", "abc")

		record.Change(0, func() { record.IsDown = false })
		g.CatchUp(t.Context())
		late.CatchUp(t.Context())
		late.wantRevoked("after the readiness check of a gateway that started in the outage", "abc")
	})
}

func TestRevocations_AreWrittenBack(t *testing.T) {
	for name, trigger := range map[string]func(*gateway){
		"within a minute": func(*gateway) { time.Sleep(nameset.RereadInterval + time.Second) },
		"at shutdown":     (*gateway).stop,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				record := &namesettest.Storage{}
				serve(t, record, revoking("a, b")).stop()
				g := serve(t, record, noFile)

				record.Change(12*time.Second, func() { record.Names = nil })
				serve(t, record, revoking("c")).stop()
				trigger(g)
				serve(t, record, noFile).wantRevoked("started after the store lost a and b", "abc")
			})
		})
	}
}

func TestRevocations_ReportWhatTheStoreLacks(t *testing.T) {
	wantErr := func(g *gateway, when, want string) {
		g.t.Helper()
		if got := fmt.Sprint(g.revocations.Err(g.WriteErr())); !strings.Contains(got, want) {
			g.t.Errorf("%s: got the error %s, want %s", when, got, want)
		}
	}

	synctest.Test(t, func(t *testing.T) {
		var others []string
		for i := range uint64(MaxStored - 1) {
			others = append(others, nameOf(policy.RevokedKey{Project: uuid.UUID{3}, Digest: i}))
		}
		record := &namesettest.Storage{Names: others, IsFull: true}

		g := serve(t, record, revoking("a"))
		wantErr(g, "after one failed write", "<nil>")
		record.Change(10*time.Second, func() {})
		wantErr(g, "while writes keep failing", "writing them failed")
		record.Change(10*time.Second, func() { record.IsFull = false })
		wantErr(g, "with the last key that fits", "<nil>")

		g.reload(revoking("a, b"))
		wantErr(g, "with one key too many", "lacks 1")
		g.reload(noEntry)
		g.wantRevoked("after deleting the entry of a key that didn't fit", "ab")
		wantErr(g, "after deleting that entry", "lacks 1")
	})
}

func TestRevocations_StoreOnlyDigests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &namesettest.Storage{}
		serve(t, record, revoking("abc"))

		want := "revoked:" + shop.String() + ":ba7816bf8f01cfea" // the start of SHA-256's test vector
		if got, _ := record.InUse(t.Context()); len(got) != 1 || got[0] != want {
			t.Errorf("the store has %q, want only %q", got, want)
		}
	})
}
