package locks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

const (
	maxSlots = 100

	// findSlotTimeout is the timeout for each cleanup request that finds or releases a slot after an unanswered acquire.
	findSlotTimeout = 450 * time.Millisecond
)

var errNoSlot = setupError{errors.New("invalid response: its Location header doesn't name a slot, so check the proxies in between")}

// Slots lets up to n workers hold the lock concurrently, where n is between 1 and 100. Each worker gets one of the
// ordinary locks KEY.slot-1 through KEY.slot-n; see [Lease.Slot]. Fencing tokens are comparable only within a slot. All
// workers must use this option, because KEY itself is a separate lock. Slots can't be used for jobs, since every holder
// would run the job.
func Slots(n int) Option {
	return func(o *options) { o.slots = cmp.Or(n, -1) }
}

// Key returns the lock's key. With [Slots], it returns the slot's key, such as build.slot-2.
func (l *Lease) Key() string { return slotKey(l.key, l.Slot) }

func slotKey(key string, slot int) string {
	if slot == 0 {
		return key
	}
	return key + ".slot-" + strconv.Itoa(slot)
}

// candidates returns the keys that an acquire may lock: one per slot, or just the key itself if there are no slots.
func (l *Lease) candidates() (keys []string) {
	for slot := min(1, l.slots); slot <= l.slots; slot++ {
		keys = append(keys, slotKey(l.key, slot))
	}
	return keys
}

// takeSlot sends an acquire request for any slot and records which one was granted.
func (l *Lease) takeSlot(ctx context.Context, r request) (grant, error) {
	var location string
	r.onHeader = func(h http.Header) { location = h.Get("Location") }
	l.Slot = 0
	granted, err := l.extend(ctx, r)
	if err != nil {
		return granted, err
	}

	for i, key := range l.candidates() {
		if strings.HasSuffix(location, "/"+key+"/lease") { // a proxy may have added a prefix
			l.Slot = i + 1
			return granted, nil
		}
	}
	return grant{}, errNoSlot
}

// endWaitForSlots sends a release for the first slot, which makes the gateway cancel this client's wait for all slots.
func (l *Lease) endWaitForSlots(ctx context.Context) {
	release := l.request(http.MethodDelete, newUUID())
	release.path = lockPath(slotKey(l.key, 1)) + "/lease"
	release.timeout = findSlotTimeout
	_ = l.client.send(ctx, release, nil)
}

// abandonSlot releases any slot taken by a request whose response was lost. The only way to identify the slot is to
// acquire again with the same token. That request uses the minimum TTL, so the slot expires quickly if this response is
// lost too.
func (l *Lease) abandonSlot(ctx context.Context) {
	find := l.request(http.MethodPost, newUUID())
	find.body = fmt.Appendf(nil, `{"ttl_seconds":5,"slots":%d}`, l.slots)
	find.timeout = findSlotTimeout
	if _, err := l.takeSlot(ctx, find); err != nil {
		return
	}

	release := l.request(http.MethodDelete, newUUID())
	release.timeout = findSlotTimeout
	_ = l.client.send(ctx, release, nil)
}
