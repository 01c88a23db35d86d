package redisstore

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

func TestRecovery_ReleasesDontFillASmallRedis(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no", "--maxmemory", "4mb")
	log := &testkit.Log{}
	granting, releasing := openPaused(t, server.URL(), Single), openAt(t, Config{URL: server.URL(), Recovery: time.Hour}, timeout, log)
	all := hundredHolders(t, releasing)
	longest := newWorker(uuid.New()).acquires(t, granting).gets(t, releasing, lockcore.Release, lockcore.Released)

	ends := time.Now().Add(30 * time.Minute).UnixMilli()
	for i := range 20_000 { // about 6 MB
		lock := store.LockID{Project: longest.Project, Key: fmt.Sprintf("%0100d", i)}
		releasing.recovery.ledger.Overhear(ledger.Change{Lock: lock, Version: ledger.Version{Fence: 1, Expires: ends}})
	}

	do(t, server, "flushall")
	testkit.Eventually(t, "the log says that releases were left out", func() bool { return log.Count("WARN", "too little memory") > 0 })
	endPause(t, server, granting, releasing)
	all.keepTheirLeases(t, granting)
	longest.rival().acquires(t, granting)
}

func TestRecovery_PutsLeasesBackFirst(t *testing.T) {
	lease := ledger.Due{Change: ledger.Change{Lock: store.LockID{Project: uuid.Max}, Version: ledger.Version{Owner: uuid.Max}}}
	release := ledger.Due{Change: ledger.Change{Version: ledger.Version{Expires: 1}}}
	if byUrgency(lease, release) >= 0 || byUrgency(release, lease) <= 0 {
		t.Error("a release comes before a lease")
	}
}

func TestRecovery_SaysWhileLeasesCantBePutBack(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	do(t, server, "acl setuser gateway on nopass ~* &* +@all -script")
	log := &testkit.Log{}
	s := openAt(t, Config{URL: "redis://gateway:any@" + server.Addr, Recovery: time.Hour}, timeout, log)
	holder := newWorker(uuid.New()).acquires(t, s)

	do(t, server, "flushall")
	testkit.Eventually(t, "the failure is reported", func() bool { return strings.Contains(s.Recoveries().Failure, "NOPERM") })
	holder.fails(t, s, lockcore.Renew, store.ErrNotApplied) // after another attempt
	holder.fails(t, s, lockcore.Renew, store.ErrIsolated)   // probes succeed, so a circuit breaker would keep opening and closing
	if count := log.Count("ERROR", "can't be put back"); count != 1 {
		t.Errorf("%d errors in:\n%s", count, log)
	}

	do(t, server, "acl setuser gateway +script")
	endPause(t, server, s)
	holders{holder}.keepTheirLeases(t, s)
	if failure := s.Recoveries().Failure; failure != "" {
		t.Errorf("the failure %q has outlasted its cause", failure)
	}
}
