package status

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/records/fleet"
)

func TestNotices_VersionsMoreThanOneReleaseApartAreCritical(t *testing.T) {
	const (
		warning  = "warning versions_differ|different versions|Finish the upgrade|!release number"
		unknown  = "warning versions_differ|different versions|release number"
		critical = "critical versions_differ|more than one release apart|Upgrade or stop"
	)
	for name, c := range map[string]struct {
		versions []string
		want     string
	}{
		"neighbors":                       {[]string{"0.28.0", "0.27.0"}, warning},
		"neighbors with more digits":      {[]string{"0.99.0", "0.100.0"}, warning},
		"patches of one release":          {[]string{"0.28.0", "0.28.5"}, warning},
		"patches of neighbors":            {[]string{"0.27.0", "0.27.3", "0.28.2"}, warning},
		"development builds of neighbors": {[]string{"0.27.0-dev.ge784422", "0.28.0-dev.g1234abc.dirty"}, warning},
		"the next major version":          {[]string{"0.31.0", "1.0.2"}, warning},

		"a skipped release":                 {[]string{"0.28.0", "0.26.9"}, critical},
		"three consecutive releases":        {[]string{"0.27.0", "0.28.0", "0.26.0"}, critical},
		"a development build and a tag":     {[]string{"0.28.0-dev", "v0.9.0"}, critical},
		"a skipped first release":           {[]string{"0.31.0", "1.1.0"}, critical},
		"a skipped major version":           {[]string{"0.31.0", "2.0.0"}, critical},
		"a skipped release beside a commit": {[]string{"215a077", "0.26.0", "0.28.0"}, critical},

		"a commit":    {[]string{"0.28.0", "1234567"}, unknown},
		"only labels": {[]string{"blue", "green"}, unknown},
	} {
		t.Run(name, func(t *testing.T) {
			var gateways []fleet.Gateway
			for _, version := range c.versions {
				gateways = append(gateways, fleet.Gateway{Name: "gw", Version: version})
			}
			scenario{gateways: gateways}.want(t, c.want+"|"+c.versions[0]+" at gw; ")
		})
	}
}

func TestNotices_IgnoreTheVersionOfASilentGateway(t *testing.T) {
	stopped := fleet.Gateway{Name: "c", Version: "0.26.0", Silent: true, Reported: time.Now().Add(-time.Hour)}
	gateways := []fleet.Gateway{{Name: "a", Version: "0.28.0"}, {Name: "b", Version: "0.27.0"}, stopped}
	scenario{gateways: gateways}.want(t, "warning gateway_silent", "warning versions_differ|0.28.0 at a; 0.27.0 at b|!0.26.0")
}
