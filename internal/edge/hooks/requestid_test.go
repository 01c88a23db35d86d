package hooks_test

import (
	"testing"

	"github.com/project-locks/gateway"
)

func TestFilterHeaders_ListingRequestIDStopsGatewayFromSettingIt(t *testing.T) {
	t.Parallel()
	for entry, wantsID := range map[string]bool{"X-Team": true, "X-Request-Id": false, "+x-request-id": false} {
		p := start(t, setup{Config: gateway.Config{FilterHeaders: []string{entry}}, policy: "routes: {/: {auth: off}}"})
		if got := p.apiGets("GET /").Get("X-Request-Id"); (got != "") != wantsID {
			t.Errorf("with %s in FilterHeaders, the API got X-Request-Id %q, want it set: %t", entry, got, wantsID)
		}
	}
}
