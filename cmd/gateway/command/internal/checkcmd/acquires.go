package checkcmd

import (
	"errors"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
)

var errNoAcquires = errors.New("GATEWAY_STORE: workers can't acquire locks, and this gateway forwards no requests; " +
	"fix what the warning about 503 responses describes")

// checkAcquires returns an error if the gateway serves only locks and the store would refuse its workers' acquires. A
// gateway that forwards requests may never be asked for a lock, so it gets only the store's warning.
func checkAcquires(settings configs.Settings, s store.Store) error {
	for range upstreams(settings) {
		return nil
	}

	if refuser, ok := store.As[backend.Refuser](s); ok && refuser.RefusesAcquires(expectsRemoteClients(settings)) {
		return errNoAcquires
	}
	return nil
}

// expectsRemoteClients reports whether the gateway is set up for clients on other machines.
func expectsRemoteClients(settings configs.Settings) bool {
	return len(settings.TrustedProxies) > 0 || len(settings.ProxyProtocolFrom) > 0 || !input.IsLoopback(settings.Addr)
}
