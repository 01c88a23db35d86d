package proxy

import (
	"cmp"
	"fmt"
	"log/slog"
	"time"

	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/wait"
)

// This file warns about slot shortages, which can otherwise go unnoticed. For example, when no kindPostStream slot is free,
// a streamed response just keeps its ordinary request slot. Nothing fails until request slots run out too, and then
// every request fails. The log and "gateway status" therefore warn as soon as any exchange fails to get a slot for its
// kind. The warning names the setting to raise.

const (
	shortageLogInterval = time.Minute     // minimum time between logged warnings for the same kind
	shortageWarningTTL  = 5 * time.Minute // how long "gateway status" keeps warning after a shortage
)

// kindLimits maps each kind to its name in warnings and the setting that limits its slots.
var kindLimits = [len(kindNames)]struct{ plural, setting string }{
	kindRequest:     {"requests", "GATEWAY_UPSTREAM_MAX_CONNS"},
	kindUpload:      {"uploads", "GATEWAY_UPSTREAM_MAX_UPLOADS"},
	kindWebSocket:   {"WebSockets", "GATEWAY_UPSTREAM_MAX_WEBSOCKETS"},
	kindEventStream: {"event streams", "GATEWAY_UPSTREAM_MAX_WEBSOCKETS"},
	kindPostStream:  {"streamed responses", "GATEWAY_UPSTREAM_MAX_WEBSOCKETS"},
}

// shortage records when one kind of slot or connection last ran out. The zero value is ready to use.
type shortage struct{ seen, logged wait.LastTime }

// note records a shortage and reports whether it should be logged.
func (s *shortage) note() (isDue bool) {
	s.seen.Note()
	return s.logged.OncePer(shortageLogInterval)
}

func (s *shortage) isRecent() bool { return s.seen.IsWithin(shortageWarningTTL) }

// warnAboutSlots records that no slot of kind k was available and logs a rate-limited warning.
func (x *exchange) warnAboutSlots(k kind) {
	if p := x.proxy; p.shortages[k].note() {
		cmp.Or(p.Logger, slog.Default()).Warn(p.describeShortage(k), "kind", kindNames[k], "upstream", x.route.service.hosts)
	}
}

// Warnings returns a warning for each kind of slot, connection or file that ran short in the last five minutes.
func (p *Proxy) Warnings() (warnings []string) {
	for k := range p.shortages {
		if p.shortages[k].isRecent() {
			warnings = append(warnings, "in the last five minutes, "+p.describeShortage(kind(k)))
		}
	}

	for limit := range shares.Limit(shares.Limits) {
		if p.spaceShortages[limit].isRecent() {
			warnings = append(warnings, "in the last five minutes, requests or streams were rejected because "+describeLimit(limit))
		}
	}

	return append(warnings, p.spool.Warnings()...)
}

func (p *Proxy) describeShortage(k kind) string {
	return fmt.Sprintf("an upstream had no free slot for %s (the limit is %d, and one client address can use three quarters of it); "+
		"if the API can handle more, raise %s", kindLimits[k].plural, p.limit(k), kindLimits[k].setting)
}
