package gateway

import (
	"log/slog"
	"net"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestAdmin_WarnsIfReachableWithoutPassword(t *testing.T) {
	for _, c := range []struct {
		ip, passwordFile string
		warnings         int
	}{{"127.0.0.1", "", 0}, {"::1", "", 0}, {"::", "", 1}, {"192.0.2.7", "", 1}, {"192.0.2.7", "password", 0}} {
		log := &testkit.Log{}
		g := &Gateway{log: slog.New(slog.NewTextHandler(log, nil))}
		g.settings.AdminPasswordFile = c.passwordFile
		g.warnWithoutPassword(&net.TCPAddr{IP: net.ParseIP(c.ip), Port: 9090})
		if log.Count("GATEWAY_ADMIN_PASSWORD_FILE") != c.warnings {
			t.Errorf("%+v: the log has %q", c, log)
		}
	}
}
