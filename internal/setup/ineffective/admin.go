package ineffective

import (
	"net"
	"net/netip"
	"strings"
)

// OpenAdmin is the warning for an admin listener that is reachable from other machines without a password.
const OpenAdmin = "GATEWAY_ADMIN_ADDR: the admin listener isn't on loopback and has no password, so anyone who reaches it can " +
	"read all locks and the audit history; set GATEWAY_ADMIN_PASSWORD_FILE"

// admin warns if other machines can use the admin listener without a password.
func (f *finder) admin() {
	host, _, err := net.SplitHostPort(f.AdminAddr)
	if err != nil || f.AdminPasswordFile != "" { // an app may serve on a Unix socket, whose address has no port
		return
	}

	ip, _ := netip.ParseAddr(host)
	if !ip.IsLoopback() && !strings.EqualFold(host, "localhost") {
		f.warnings = append(f.warnings, OpenAdmin)
	}
}
