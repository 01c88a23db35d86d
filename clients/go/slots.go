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

	// findSlotTimeout limits each of the requests that find and release a slot after an acquire got no response.
	findSlotTimeout = 450 * time.Millisecond
)

var errNoSlot = setupError{errors.New("invalid response: its Location header doesn't name a slot, so check the proxies in between")}

// Slots lets up to n workers hold the lock at once, from 1 to 100. Each gets one of the ordinary locks
// KEY.slot-1 to KEY.slot-n; see [Lease.Slot]. Fencing tokens compare only within a slot. All workers have to use this
// option: without it, KEY is another lock. It's not for jobs, since each holder would run the job.
func Slots(n int) Option {
	return func(o *options) { o.slots = cmp.Or(n, -1) }
}

// Key returns the key of the lock. With [Slots], that's the slot's, such as build.slot-2.
func (l *Lease) Key() string { return slotKey(l.key, l.Slot) }

func slotKey(key string, slot int) string {
	if slot == 0 {
		return key
	}
	return key + ".slot-" + strconv.Itoa(slot)
}

// candidates returns the keys of the locks that an acquire can get.
func (l *Lease) candidates() (keys []string) {
	for slot := min(1, l.slots); slot <= l.slots; slot++ {
		keys = append(keys, slotKey(l.key, slot))
	}
	return keys
}

// takeSlot sends an acquire with slots, and notes which one it got.
func (l *Lease) takeSlot(ctx context.Context, r request) (grant, error) {
	var location string
	r.onHeader = func(h http.Header) { location = h.Get("Location") }
	l.Slot = 0
	granted, err := l.extend(ctx, r)
	if err != nil {
		return granted, err
	}

	for i, key := range l.candidates() {
		if strings.HasSuffix(location, "/"+key+"/lease") { // a proxy may have put something in front
			l.Slot = i + 1
			return granted, nil
		}
	}
	return grant{}, errNoSlot
}

// endWaitForSlots sends a release for the first slot. At the gateway, that ends this client's wait for any slot.
func (l *Lease) endWaitForSlots(ctx context.Context) {
	release := l.request(http.MethodDelete, newUUID())
	release.path = lockPath(slotKey(l.key, 1)) + "/lease"
	release.timeout = findSlotTimeout
	_ = l.client.send(ctx, release, nil)
}

// abandonSlot frees the slot that a request without a response may have taken. The only way to learn which slot
// that is, is to acquire again with the same token. That acquire has the shortest TTL, in case its response is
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
