package middleware

import (
	"github.com/gofiber/fiber/v2"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/middleware/internal/admission"
)

// registerMetrics registers the request path's metrics, and returns those in which each request is counted.
func (p *RequestPath) registerMetrics(config Config, checks *admission.Admission) *telemetry.Requests {
	requests := telemetry.NewRequests(p.expectedErrors()...)
	routes := telemetry.NewRoutes(config.Policy, p.upstreamHosts)
	requests.AttachRoutes(routes)
	routes.OnEstimate = config.OnEstimate

	config.Metrics.MustRegister(
		requests,
		routes,
		checks.Refusals,
		telemetry.NewCallerRefusals(checks.CallerRefusals.Load),
		checks.Leases,
		checks.QuotaUse,
		telemetry.NewOldSecrets(checks.OldSecrets.Load),
		telemetry.NewAudit(config.Audit.Err, config.Audit.Lost),
		telemetry.NewForwarding(checks.Uncounted.Load),
		telemetry.NewWaiting(config.Queues.Stats),
	)
	if p.Proxy != nil {
		config.Metrics.MustRegister(telemetry.NewOpenStreams(p.Proxy.OpenStreams))
		for kind, read := range p.Proxy.Slots() {
			prometheus.WrapRegistererWith(prometheus.Labels{"kind": kind}, config.Metrics).MustRegister(telemetry.NewSlots(read))
		}
	}
	return requests
}

// upstreamHosts returns all upstream hosts, spelled the way the proxy records them for requests. The spelling can
// differ from the policy's, because the proxy keeps the old spelling if a reload changes only how a host is written.
func (p *RequestPath) upstreamHosts() (hosts []string) {
	if p.Proxy == nil {
		return nil
	}

	for _, instance := range p.Proxy.Instances() {
		hosts = append(hosts, instance.Host)
	}
	return hosts
}

// expectedErrors returns the errors that operators alert on. Their counters are initialized to 0 so that the first
// error shows up as an increase.
func (p *RequestPath) expectedErrors() (all []telemetry.RequestLabels) {
	expect := func(operation string, status int, code string) {
		all = append(all, telemetry.RequestLabels{Operation: operation, Status: status, Code: code})
	}

	for _, op := range lockcore.Ops[lockcore.Acquire:] { // all operations but NoOp
		expect(op.String(), fiber.StatusTooManyRequests, protocol.CodeRateLimited)
		expect(op.String(), fiber.StatusInternalServerError, protocol.CodeInternal)
		expect(op.String(), fiber.StatusServiceUnavailable, protocol.CodeUnavailable)
	}

	if p.Proxy != nil {
		expect(telemetry.Forward, fiber.StatusPaymentRequired, protocol.CodeQuotaUsedUp)
		expect(telemetry.Forward, fiber.StatusTooManyRequests, protocol.CodeForwardLimited)
		expect(telemetry.Forward, fiber.StatusInternalServerError, protocol.CodeInternal)
		expect(telemetry.Forward, fiber.StatusBadGateway, protocol.CodeUpstream)
		expect(telemetry.Forward, fiber.StatusServiceUnavailable, protocol.CodeQuotaUnavailable)
		expect(telemetry.Forward, fiber.StatusGatewayTimeout, protocol.CodeUpstreamTimeout)
	}
	return all
}
