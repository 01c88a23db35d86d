package request

import "github.com/project-locks/gateway/internal/telemetry"

// countByRoute adds a forwarded or guarded request to the per-route and per-instance metrics. code is the value of the
// error code label.
func (r *Record) countByRoute(code string) {
	request := telemetry.ForwardedRequest{Route: r.Route, Status: r.Status, Code: code, Duration: r.Duration, IsRefusal: r.isRefusal()}
	request.Overhead, request.HasOverhead = r.overhead()

	if !r.IsGuarded { // an app's own handlers aren't an upstream
		request.Instance = r.Upstream
		request.UpstreamTime = r.UpstreamTime
	}

	r.Stream.metrics = r.Metrics.Routes()
	r.Stream.metrics.Count(&request)
}

// Report counts the request in the metrics and ends its span.
func (r *Record) Report() {
	if r.Metrics == nil { // the request had no response, couldn't be parsed, or was reported already
		return
	}

	labels := r.Labels()
	r.Metrics.Count(labels, r.Duration-r.Waited)
	if r.Operation == telemetry.Forward {
		r.countByRoute(labels.Code)
	}
	r.Metrics = nil

	if r.Span != nil {
		telemetry.EndRequest(r.Span, r.RequestID, labels, r.Time.Add(r.Duration))
	}
}

// Labels returns the labels under which the request is counted and traced.
func (r *Record) Labels() telemetry.RequestLabels {
	labels := telemetry.RequestLabels{Operation: r.Operation, Status: r.Status, Code: r.Code}
	if r.Code == "" {
		labels.Code = telemetry.None
	}
	if r.unverified != nil && r.unverified.NewKey {
		labels.Code = codeKeyUnknown
	}
	return labels
}
