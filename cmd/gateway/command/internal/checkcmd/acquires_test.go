package checkcmd

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const noAcquires = "workers can't acquire locks"

func TestCheck_FailsIfRedisWouldRefuseRemoteWorkers(t *testing.T) {
	api := httptest.NewServer(http.NotFoundHandler())
	defer api.Close()
	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_STORE_TIMEOUT": "10s"})
	s.Environ["GATEWAY_STORE"] = redistest.Start(t, "--appendonly", "no").URL()

	for _, address := range []string{"127.0.0.1:8080", "[::1]:8080", "localhost:8080"} {
		s.With("GATEWAY_ADDR", address).Succeeds("check", "acquires from other machines get 503")
	}
	s.With("GATEWAY_TRUSTED_PROXIES", "127.0.0.1").Fails("check", noAcquires)
	s.With("GATEWAY_PROXY_PROTOCOL_FROM", "127.0.0.1").Fails("check", noAcquires)

	public := s.With("GATEWAY_ADDR", ":8080")
	public.Fails("check", noAcquires, "appendonly")
	public.With("GATEWAY_UPSTREAM", api.URL).Succeeds("check", "acquires from other machines get 503")
	public.With("GATEWAY_REDIS_REQUIRE_PERSISTENCE", "false").Succeeds("check")
	public.With("GATEWAY_STORE", redistest.Start(t, "--appendonly", "yes").URL()).Succeeds("check")
}

func TestCheck_FailsIfPostgresWouldRefuseAllWorkers(t *testing.T) {
	primary := pgtest.Start(t)
	primary.StartStandby(t)
	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_STORE_TIMEOUT": "10s"})
	s.Environ["GATEWAY_STORE"] = primary.URL()
	s.Succeeds("check")

	primary.WaitForStandby(t, false)
	s.Fails("check", noAcquires, "synchronous_standby_names")
	s.With("GATEWAY_POSTGRES_REQUIRE_STANDBY", "false").Succeeds("check")
}
