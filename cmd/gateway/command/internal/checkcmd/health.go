package checkcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/setup/input"
)

// readinessRoute has a shorter timeout than the Docker image's HEALTHCHECK, so that Docker shows this command's error
// instead of its own timeout message.
var readinessRoute = adminclient.Route{Path: "readyz/forwarding", Timeout: 4 * time.Second}

// checkHealth implements "gateway health", the container health check. It exits with status 1 unless the gateway is ready to
// forward requests.
//
// It doesn't load the settings. Loading would fail if the secret or policy file became unreadable, even though the
// running gateway keeps working in that case.
func checkHealth(ctx context.Context, env cli.Env, _ []string) error {
	// An address without a host, such as :9090, connects to the local machine.
	address := cmp.Or(input.Clean(env.Environ["GATEWAY_ADMIN_ADDR"]), adminclient.DefaultAddress)
	if _, _, err := net.SplitHostPort(address); err != nil || strings.ContainsAny(address, "/@") { // don't echo the value: it may contain a password
		return errors.New("GATEWAY_ADMIN_ADDR is not an address; use HOST:PORT, for example " + adminclient.DefaultAddress)
	}
	admin := &url.URL{Scheme: "http", Host: address}

	ctx, cancel := context.WithTimeout(ctx, readinessRoute.Timeout)
	defer cancel()
	if err := adminapi.CheckHealth(ctx, admin.JoinPath(readinessRoute.Path)); err != nil {
		return adminclient.Error(admin, err)
	}

	_, err := fmt.Fprintln(env.Stdout, "ready")
	return err
}
