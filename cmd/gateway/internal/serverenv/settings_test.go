package serverenv

import (
	"strings"
	"testing"
)

const unitStore = "bolt:///var/lib/gateway/locks.db"

func TestIgnoredRedis_WarnsAboutUnusedRedisVariables(t *testing.T) {
	for _, test := range []struct {
		environ map[string]string
		want    int
	}{
		{map[string]string{"REDIS_URL": "redis://:hidden@a", "REDIS_HOST": "a", "GATEWAY_STORE": unitStore}, 1},
		{map[string]string{"REDIS_ADDR": "a:6379", "GATEWAY_STORE": unitStore}, 1},
		{map[string]string{"REDIS_URL": "redis://a", "GATEWAY_STORE": "bolt://gateway-data/locks.db"}, 0},
		{map[string]string{"REDIS_PORT": "tcp://a:6379", "REDIS_SERVICE_HOST": "a", "GATEWAY_STORE": unitStore}, 0}, // Kubernetes sets these
	} {
		if got := ignoredRedis(test.environ); len(got) != test.want || strings.Contains(strings.Join(got, ""), "hidden") {
			t.Errorf("%v: got %q, want %d warnings without the value", test.environ, got, test.want)
		}
	}
}

func TestIgnoredRedis_SaysToCopyLeasesAndBills(t *testing.T) {
	const want = "starts without leases, bills or revocations"
	if got := ignoredRedis(map[string]string{"REDIS_URL": "redis://a", "GATEWAY_STORE": unitStore}); !strings.Contains(strings.Join(got, ""), want) {
		t.Errorf("got %q, want a warning that contains %q", got, want)
	}
}
