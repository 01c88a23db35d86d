package assembly

import (
	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/ineffective"
)

// onlyWithServe is the explanation used by embeddedWarnings.
const onlyWithServe = "has no effect on Handler, Protect and guards, because your app serves their requests; it applies only to Serve"

// embeddedWarnings returns a warning for each setting and field that needs the gateway's own listener.
func (g *Gateway) embeddedWarnings(p *policy.Policy) (warnings []string) {
	fields := ineffective.ProxyFields(p)
	if headerrules.DescribeFixed(p) != "" {
		fields = append(fields, "response_headers")
	}

	for _, field := range fields {
		warnings = append(warnings, p.Warning(p.Line(field), field, onlyWithServe))
	}
	for _, name := range ineffective.HTTPSSettings(g.settings) {
		warnings = append(warnings, name+": "+onlyWithServe)
	}

	if g.settings.HTTP2 {
		warnings = append(warnings, "GATEWAY_HTTP2: "+onlyWithServe)
	}
	return warnings
}

// warnAboutEmbedding logs embeddedWarnings the first time the app creates a handler or guard.
func (g *Gateway) warnAboutEmbedding() {
	g.warnEmbedded.Do(func() { g.warn(g.embeddedWarnings(g.currentPolicy())) })
}
