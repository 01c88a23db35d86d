package middleware

// Warnings describes the slots, connections and files that recently ran short, in the proxy or in an app.
func (p *RequestPath) Warnings() []string {
	if p.Proxy == nil {
		return p.embedded.Warnings()
	}
	return append(p.Proxy.Warnings(), p.embedded.Warnings()...)
}
