package redisstore

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestDistance_AdviceNamesTheSettingsThatAreTooLow(t *testing.T) {
	const ms = time.Millisecond
	single := Config{Mode: Single, Recovery: defaultRecovery}
	cluster := Config{Mode: Cluster, Recovery: defaultRecovery}
	const both = "GATEWAY_STORE_TIMEOUT to at least %ds, and GATEWAY_REDIS_RECOVERY to at least %ds"

	for name, c := range map[string]struct {
		config             Config
		roundTrip, timeout time.Duration
		want               string
	}{
		"a cluster in the next region":   {cluster, 40 * ms, 2 * time.Second, ""},
		"nearby, with a tiny timeout":    {single, 2 * ms, 10 * ms, ""},
		"on another continent":           {single, 160 * ms, 2 * time.Second, ""},
		"a cluster on another continent": {cluster, 160 * ms, 2 * time.Second, fmt.Sprintf(both, 4, 5)},
		"further away":                   {single, 300 * ms, 2 * time.Second, fmt.Sprintf(both, 6, 7)},
		"with the advised timeout":       {single, 300 * ms, 6 * time.Second, ""},
		"with a timeout of four seconds": {single, 300 * ms, 4 * time.Second, ""},
		"with a long pause":              {Config{Recovery: 7 * time.Second}, 300 * ms, 2 * time.Second, "GATEWAY_STORE_TIMEOUT to at least 6s"},
		"without recovery":               {Config{Recovery: NoRecovery}, 300 * ms, 2 * time.Second, "GATEWAY_STORE_TIMEOUT to at least 3s"},
	} {
		if _, got, _ := strings.Cut(adviseOnDistance(c.config, c.roundTrip, c.timeout), ": set "); got != c.want {
			t.Errorf("%s: the advice is to set %q, want %q", name, got, c.want)
		}
	}
}

func TestDistance_TopologyTimeoutScalesWithCheckDuration(t *testing.T) {
	r := &recovery{store: &redisStore{timeout: 6 * time.Second}}
	for _, c := range []struct{ lastCheckDuration, want time.Duration }{
		{0, 6 * time.Second},
		{time.Millisecond, 505 * time.Millisecond},
		{300 * time.Millisecond, 2 * time.Second},
		{5 * time.Second, 6 * time.Second},
	} {
		r.lastCheckDuration.Store(int64(c.lastCheckDuration))
		if got := r.topologyTimeout(); got != c.want {
			t.Errorf("after a check that took %v, the timeout is %v, want %v", c.lastCheckDuration, got, c.want)
		}
	}
}
