package assembly_test

import (
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway"
	startup "github.com/project-locks/gateway/internal/setup/open"
)

func TestBill_KeepsThePolicyOfItsMonth(t *testing.T) {
	const (
		plans  = "unlisted_projects: deny\nplans: {free: {credits_per_month: 10}, pro: {credits_per_month: 900}}\nprojects:\n"
		acme   = "  00000000-0000-4000-8000-00000000000a: "
		globex = "  00000000-0000-4000-8000-00000000000b: "
	)
	startup.SurviveBrokenPipes() // signal handling can't be started inside a bubble

	synctest.Test(t, func(t *testing.T) { // its clock starts on 1 January 2000
		path := writePolicy(t, plans+acme+"{name: acme, plan: free}")
		config := gateway.Config{
			Settings: loadSettings(t, map[string]string{"GATEWAY_POLICY_FILE": path}),
			Store:    newStore(t), AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler),
		}
		wantBill := func(g *gateway.Gateway, month, want string) {
			t.Helper()
			_, got, _ := strings.Cut(adminPage(g, "/usage?format=csv&month="+month), "\n")
			if got = strings.ReplaceAll(got, "00000000-0000-4000-8000-00000000000", ""); got != want {
				t.Errorf("on %s, the bill for %s is\n%swant\n%s", time.Now().UTC().Format(time.DateOnly), month, got, want)
			}
		}

		serve := func() *gateway.Gateway {
			g := open(t, config)
			requestFromOutside(t, g)
			return g
		}

		g := serve()
		wantBill(g, "this", "a,acme,2000-01,free,,0,0,0,0,0,,0,10,1,free:2000-01-01\n")
		must(t, g.Close())

		time.Sleep(31*24*time.Hour - 10*time.Second)
		g = serve()
		must(t, os.WriteFile(path, []byte(plans+acme+"{name: acme, plan: pro}"), 0o600))
		g.Reload()
		time.Sleep(20 * time.Second)
		must(t, g.Close())

		time.Sleep(24 * time.Hour)
		must(t, os.WriteFile(path, []byte(plans+globex+"{name: globex, plan: free}"), 0o600))
		g = serve()
		wantBill(g, "last", "a,acme,2000-01,pro,,0,0,0,0,0,,0,900,1,free:2000-01-01 pro:2000-01-31\n")
		wantBill(g, "this", "a,acme,2000-02,pro,,0,0,0,0,0,,0,900,1,pro:2000-02-01\n"+
			"b,globex,2000-02,free,,0,0,0,0,0,,0,10,1,free:2000-02-02\n")
	})
}
