package assembly_test

import (
	"log/slog"
	"os/exec"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/stores"
)

func TestNew_RejectsInvalidConfig(t *testing.T) {
	store := newStore(t)
	for want, config := range map[string]gateway.Config{
		"Config.Store: missing":                      {},
		"Config.Secret: missing":                     {},
		"Config.Secret: the secret has only 6 bytes": {Store: store, Secret: "hidden"},
		"Config.PolicyFile: ":                        {Store: store, Secret: secret, PolicyFile: writePolicy(t, "defautl: {}")},
		"set together with Secret":                   {Store: store, Secret: secret, Settings: &configs.Settings{}},
		"from configs.Load":                          {Store: store, Settings: &configs.Settings{}},
		"open your current store":                    {Store: store, Stores: stores.FromSettings},
		"set without Env or Settings":                {Secret: secret, Stores: stores.FromSettings},
		"store file":                                 {Store: boltstore.At(t.TempDir()), Secret: secret},
	} {
		if g, err := gateway.New(config); g != nil || err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hidden") {
			t.Errorf("New with an invalid config: got error %v, want one that contains %q and omits the secret", err, want)
		}
	}
}

func TestNew_GatewaysCanSharePrometheusRegistry(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	named := func(name string) prometheus.Registerer {
		return prometheus.WrapRegistererWith(prometheus.Labels{"gateway": name}, registry)
	}
	wantGateways := func(want int) {
		t.Helper()
		if got, err := testutil.GatherAndCount(registry, "gateway_store_up"); got != want || err != nil {
			t.Errorf("the registry has %d gateways, want %d: %v", got, want, err)
		}
	}
	config := gateway.Config{Store: newStore(t), Secret: secret, Metrics: named("a"), Logger: slog.New(slog.DiscardHandler)}
	first := open(t, config)
	config.Store = newStore(t)
	if _, err := gateway.New(config); err == nil || !strings.Contains(err.Error(), "WrapRegistererWith") {
		t.Fatalf("second gateway with the same label: got error %v, want one that mentions WrapRegistererWith", err)
	}
	config.Metrics = named("b")
	open(t, config) // works only if the failed attempt closed the store's file
	wantGateways(2)
	must(t, first.Close())
	wantGateways(1)
}

func TestEmbedded_DoesNotLinkUnusedStoreDrivers(t *testing.T) {
	linked, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "../..", "../../lockcore/store/boltstore", "../../gatewaytest").Output()
	must(t, err)
	for _, unwanted := range []string{"google.golang.org/grpc", "go-redis", "jackc/pgx", "automemlimit"} {
		if strings.Contains(string(linked), unwanted) {
			t.Errorf("an app with the local store links %s", unwanted)
		}
	}
}
