package command

import (
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
)

// serviceCommand runs the gateway's commands with the settings of the systemd service. The package installs it.
const serviceCommand = "gateway-service"

// serviceHint returns a line to add to an error about settings, if no setting is given and the systemd service is
// installed. The user has then probably meant to use the service's settings.
func (p process) serviceHint() string {
	for name := range p.environ {
		if strings.HasPrefix(name, "GATEWAY_") {
			return ""
		}
	}

	for _, folder := range filepath.SplitList(p.environ["PATH"]) {
		if _, err := os.Stat(filepath.Join(folder, serviceCommand)); err == nil {
			return "\nTo use the settings of the systemd service, run the command with " + serviceCommand + ", as in: sudo " + serviceCommand + " check"
		}
	}
	return ""
}

// notifyReady tells systemd that the gateway is ready, if a unit with Type=notify started it. See sd_notify(3).
func (p process) notifyReady() {
	path := p.environ["NOTIFY_SOCKET"]
	if path == "" {
		return
	}

	conn, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: path})
	if err == nil {
		defer conn.Close() //nolint:errcheck // the message has left, or Write has failed
		_, err = conn.Write([]byte("READY=1"))
	}
	if err != nil {
		slog.Warn("systemd can't be told that the gateway is ready, so it may stop it: check NOTIFY_SOCKET", "error", err)
	}
}
