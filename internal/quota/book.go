package quota

import (
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
)

// book records a request in the usage of its project or its key. The zero value records nothing.
type book struct {
	meter    *usage.Meter
	owner    uuid.UUID // the project, or the key's usage ID
	caller   usage.Caller
	reserved usage.Amount // quota held in the meter; markSent releases the request count, and settle the credits
}

func (b *book) add(r usage.Request) {
	if b.meter != nil {
		r.Project = b.owner
		r.Caller = b.caller
		b.meter.Add(r)
	}
}

// markSent replaces the reserved request with a used one.
func (b *book) markSent(at time.Time, isBilledElsewhere bool) {
	reserved := usage.Amount{Requests: b.reserved.Requests}
	b.reserved.Requests = 0
	if !isBilledElsewhere {
		b.add(usage.Request{Time: at, Outcome: usage.Admitted, Reserved: reserved})
	} else if b.meter != nil {
		b.meter.Anticipate(b.owner, usage.Amount{Requests: 1}, reserved)
	}
}

// settle replaces the reservation with the credits that this process and another one bill.
func (b *book) settle(own, elsewhere int64) {
	if b.meter == nil {
		return
	}
	if elsewhere > 0 {
		b.meter.Anticipate(b.owner, usage.Amount{Credits: elsewhere}, b.reserved)
		b.reserved = usage.Amount{}
	}

	switch {
	case own > 0:
		b.meter.Add(usage.Request{Time: time.Now(), Project: b.owner, Outcome: usage.Billed, Credits: own, Reserved: b.reserved})
	case b.reserved != usage.Amount{}:
		b.meter.Release(b.owner, b.reserved)
	}
	b.reserved = usage.Amount{}
}
