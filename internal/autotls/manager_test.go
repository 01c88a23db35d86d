package autotls

import (
	"context"
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/health"
)

func TestGet_FallsBackToTheFirstName(t *testing.T) {
	const www = "www.example.test"
	simulate(t, day, []string{api, www, deadName}, func(w *simulation) {
		g := w.start()
		if certificate, err := g.Get(&tls.ClientHelloInfo{ServerName: api}); err == nil || g.Earliest() != nil {
			t.Errorf("during the first order, a handshake gets %v, want an immediate error", certificate)
		}

		w.advance(2 * validationTime)
		for asked, want := range map[string]string{api: api, "WWW.Example.test": www, "": api, "other.test": api, deadName: api} {
			if certificate, err := g.Get(&tls.ClientHelloInfo{ServerName: asked}); err != nil || certificate.Leaf.DNSNames[0] != want {
				t.Errorf("a client that asks for %q doesn't get the certificate of %s; error: %v", asked, want, err)
			}
		}
		w.wantAttempts("after a handshake for an unknown name", "other.test", 0)
	})
}

func TestEarliest_IsTheFirstToExpire(t *testing.T) {
	const www = "www.example.test"
	simulate(t, day, []string{www}, func(w *simulation) {
		first := w.start()
		w.advance(time.Hour)
		w.names = []string{api, www}
		g := first.restart()
		w.advance(time.Minute)

		if got := g.Earliest().DNSNames[0]; g.served(api) == nil || got != www {
			t.Errorf("the earliest certificate is that of %s, want %s, which is an hour older", got, www)
		}
	})
}

func TestProblems_EveryGatewayReportsCauseAndNextAttempt(t *testing.T) {
	for cause, failure := range map[string]func(context.Context) error{
		"no such [31m host":                 func(context.Context) error { return errors.New("no such\n\x1b[31m host") },
		"the ACME client panicked: nil map": func(context.Context) error { panic("nil map") },
	} {
		simulate(t, 3*time.Hour, onlyAPI, func(w *simulation) {
			gateways := []*node{w.start(), w.start()}
			w.advance(time.Minute)
			w.change(func() { w.failure = failure })
			w.advance(2*time.Hour - 30*time.Second)

			want := api + ": " + cause + ". The next attempt is at 2000-01-01 02:01:05 UTC"
			for i, g := range gateways {
				if got := g.notObtained(api); got != want {
					t.Errorf("gateway %d reports %q, want %q", i, got, want)
				}
			}

			w.advance(time.Hour)
			problems := gateways[0].Problems()
			if len(problems) != 2 || problems[1].Kind() != health.CertificateInvalid {
				t.Fatalf("after the expiry, the problems are %v, want certificate_invalid too", problems)
			}
			for _, p := range problems {
				if strings.Contains(p.String(), "GATEWAY_TLS") {
					t.Errorf("a problem advises certificate files: %v", p)
				}
			}

			w.endFailure()
			w.advance(10 * time.Minute)
			if problems := gateways[1].Problems(); len(problems) > 0 {
				t.Errorf("after a renewal, the problems are %v, want none", problems)
			}
		})
	}
}

func TestProblems_RenewalIsOverdueWithoutAFailure(t *testing.T) {
	simulate(t, 6*time.Hour, onlyAPI, func(w *simulation) {
		g := w.start()
		w.advance(time.Minute)
		w.changeRow(func(s state) {
			e := s.Names[api]
			e.HeldUntil = time.Now().Add(day)
			s.set(api, e)
		})

		w.advance(5*time.Hour - 2*time.Minute)
		if got := g.notObtained(api); got != "" {
			t.Errorf("before five sixths of the lifetime, the gateway reports %q, want no problem", got)
		}
		w.advance(2 * time.Minute)
		if got := g.notObtained(api); !strings.Contains(got, "overdue") || !strings.Contains(got, "next attempt is at 2000-01-02") {
			t.Errorf("after five sixths of the lifetime, the gateway reports %q, want an overdue renewal and the next attempt", got)
		}
	})
}

func TestProblems_EndWhenTheAuthorityWithdrawsItsAdvice(t *testing.T) {
	simulate(t, 90*day, onlyAPI, func(w *simulation) {
		w.adviceInterval = time.Minute
		g := w.start()
		w.advance(2 * time.Hour)
		w.change(func() {
			w.urgentBefore = time.Now()
			w.refusesReplaces = true
		})
		w.advance(30 * time.Second)
		if g.notObtained(api) == "" {
			t.Fatal("the gateway doesn't report that an early renewal has failed")
		}

		w.change(func() { w.urgentBefore = time.Time{} })
		g = g.restart()
		w.advance(5 * time.Minute)
		if got := g.notObtained(api); got != "" {
			t.Errorf("no renewal is needed any more, but the gateway reports %q", got)
		}
	})
}

func TestFile_IsPrivateAndRecreatedIfMissing(t *testing.T) {
	simulate(t, day, onlyAPI, func(w *simulation) {
		blocker := filepath.Join(t.TempDir(), "data")
		must(t, os.WriteFile(blocker, nil, 0o600))
		dir := filepath.Join(blocker, "certificates")
		g := w.startIn(dir)
		w.advance(2 * validationTime)
		if got := g.notObtained("GATEWAY_ACME_DIR"); g.served(api) == nil || !strings.Contains(got, blocker) || CheckFolder(dir) == nil {
			t.Errorf("without a directory, the gateway reports %q; want the path in that report, a certificate anyway, and an error from CheckFolder", got)
		}

		for _, cause := range []string{"its directory can be created", "its directory was deleted"} {
			must(t, os.RemoveAll(blocker))
			must(t, CheckFolder(dir))
			w.advance(time.Minute)

			files, _ := filepath.Glob(filepath.Join(dir, "*"))
			if len(files) != 1 || len(g.Problems()) > 0 {
				t.Fatalf("a minute after %s, the files are %v and the problems %v; want one file, and no problem", cause, files, g.Problems())
			}
			for _, path := range []string{dir, files[0]} {
				if info, err := os.Stat(path); err != nil || info.Mode().Perm()&0o077 != 0 {
					t.Errorf("other users have access to %s; error: %v", path, err)
				}
			}
		}
	})
}

func TestFile_CorruptionDoesNotSpreadToOtherGateways(t *testing.T) {
	future := time.Now().AddDate(1, 0, 0)
	damaged := state{Account: account{Key: []byte("no key"), Generation: 9}, Names: map[string]entry{api: {PEM: "no PEM", Obtained: future}}}
	for _, text := range []string{"", `{"account":`, "null", `{"names":[]}`, string(damaged.encode())} {
		simulate(t, day, onlyAPI, func(w *simulation) {
			healthy := w.start()
			w.advance(2 * validationTime)
			before := healthy.current.Load()

			dir := t.TempDir()
			must(t, os.WriteFile(filepath.Join(dir, idOf(directory)+".json"), []byte(text), 0o600))
			g := w.startIn(dir)
			w.advance(2 * time.Minute)

			for _, g := range []*node{healthy, g} {
				if string(g.current.Load().encode()) != string(before.encode()) {
					t.Errorf("after a start from the file %q, a gateway doesn't have the earlier account and certificate", text)
				}
			}
		})
	}
}

func TestCheckOrdered_RejectsUnusableCertificates(t *testing.T) {
	now := time.Now()
	for what, chainAndKey := range map[string]string{
		"no certificate": "<html>", "another name": issue(t, deadName, now, day), "no lifetime": issue(t, api, now, -day),
	} {
		if _, err := checkOrdered(api, chainAndKey); err == nil {
			t.Errorf("checkOrdered accepted a response with %s, want an error", what)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
