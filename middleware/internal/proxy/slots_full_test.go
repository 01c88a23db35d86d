package proxy

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/transport/spool"
)

func TestSlotShortage_IsLoggedOncePerMinuteAndShownForFiveMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &testkit.Log{}
		p := &Proxy{Logger: slog.New(slog.NewTextHandler(log, nil)), spool: spool.New(t.TempDir(), 1)}
		x := &exchange{proxy: p, route: &route{service: &service{}}}

		for range 90 {
			x.warnAboutSlots(kindRequest)
			time.Sleep(time.Second)
		}
		x.warnAboutSlots(kindUpload)
		if log.Count("GATEWAY_UPSTREAM_MAX_CONNS") != 2 || log.Count("GATEWAY_UPSTREAM_MAX_UPLOADS") != 1 {
			t.Errorf("after a 90-second request slot shortage and one upload shortage: got log %s, want 2 request warnings and 1 upload warning", log)
		}

		time.Sleep(shortageWarningTTL - time.Second)
		if got := p.Warnings(); len(got) != 1 || !strings.Contains(got[0], "GATEWAY_UPSTREAM_MAX_UPLOADS") {
			t.Errorf("five minutes after the last request, the warnings are %q, want only the one about uploads", got)
		}
	})
}
