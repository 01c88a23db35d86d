package gateway

import (
	"fmt"
	"net"
	"net/http"
	"slices"

	"github.com/project-locks/gateway/internal/reload"
	"github.com/project-locks/gateway/internal/setup/password"
)

func (g *Gateway) openPasswords() error {
	if g.settings.AdminPasswordFile == "" {
		return nil
	}
	file, err := reload.Follow(g.log, "admin password", []string{g.settings.AdminPasswordFile}, func(contents [][]byte) error {
		if err := g.passwords.Load(contents[0]); err != nil {
			return err
		}
		isLogged := func(warning string) bool { return slices.Contains(g.settings.Warnings, warning) }
		g.warn(slices.DeleteFunc(password.Warnings(contents[0]), isLogged))
		return nil
	})
	if err != nil {
		return fmt.Errorf("GATEWAY_ADMIN_PASSWORD_FILE: %w", err)
	}
	g.follow(file)
	return nil
}

// checkPassword asks for the admin password, if there is one. Any user name will do.
func (g *Gateway) checkPassword(next http.Handler) http.Handler {
	if g.settings.AdminPasswordFile == "" {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, sent, tried := r.BasicAuth(); !g.passwords.Accepts(sent) {
			if tried { // a browser first asks without a password
				g.passwords.Failures.Log(g.log, r.RemoteAddr)
			}
			w.Header().Set("WWW-Authenticate", `Basic realm="gateway admin", charset="UTF-8"`)
			writeJSON(w, http.StatusUnauthorized, map[string]string{
				"error": "The admin password is missing or wrong. Send it with HTTP Basic authentication, with any user name.", "code": "unauthorized",
			})
			return
		}
		next.ServeHTTP(w, r)
	})
}

func (g *Gateway) warnWithoutPassword(admin net.Addr) {
	if tcp, ok := admin.(*net.TCPAddr); ok && !tcp.IP.IsLoopback() && g.settings.AdminPasswordFile == "" {
		g.log.Warn("the admin listener isn't on loopback and has no password, so anyone who reaches it can read all locks and the audit history: "+
			"set GATEWAY_ADMIN_PASSWORD_FILE", "admin", admin.String())
	}
}
