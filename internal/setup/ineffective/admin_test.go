package ineffective

import (
	"slices"
	"testing"

	"github.com/project-locks/gateway/configs"
)

func TestAdmin_WarnsIfReachableWithoutPassword(t *testing.T) {
	for _, c := range []struct {
		addr, passwordFile string
		warns              bool
	}{
		{"127.0.0.1:9090", "", false}, {"[::1]:9090", "", false}, {"localhost:9090", "", false}, {"/run/admin.sock", "", false},
		{":9090", "", true}, {"[::]:9090", "", true}, {"192.0.2.7:9090", "", true}, {"gateway.example:9090", "", true},
		{"192.0.2.7:9090", "password", false},
	} {
		var settings configs.Settings
		settings.AdminAddr, settings.AdminPasswordFile = c.addr, c.passwordFile
		if got := Settings(settings, nil); slices.Contains(got, OpenAdmin) != c.warns {
			t.Errorf("%+v: got warnings %q, want the OpenAdmin warning: %t", c, got, c.warns)
		}
	}
}
