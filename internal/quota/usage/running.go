package usage

// This file uses heartbeats to find out which store a running gateway writes to.

import (
	"context"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// RunningOnlyIn returns the names of the running gateways that write their usage to the "other" store but not to the
// "own" store. The two stores may be the same server under different addresses.
func RunningOnlyIn(ctx context.Context, other, own lists.Storage) (names []string, err error) {
	there, err := readState(ctx, other)
	if err != nil {
		return nil, err
	}
	here, err := readState(ctx, own) // read this last: if both are one server, its heartbeats mustn't be older than those above
	if err != nil {
		return nil, err
	}
	return there.runningAheadOf(here), nil
}

// RunningDuringCopy returns the names of the gateways that seem to be using a copy's source or target. It treats a
// store that can't be read as unused, because [Copy] reports that error.
//
// A copy also copies heartbeats, so a gateway can have one in both stores. Only the newer one counts.
func RunningDuringCopy(ctx context.Context, from, to lists.Storage) (names []string) {
	source, _ := readState(ctx, from)
	target, _ := readState(ctx, to)

	for _, b := range source.heartbeats {
		if b.isRunning() && !target.lastReportOf(b).After(b.Reported) {
			names = append(names, b.Gateway)
		}
	}
	return append(names, target.runningAheadOf(source)...)
}

// runningAheadOf returns the names of the running gateways whose heartbeat in s is newer than any in other.
func (s state) runningAheadOf(other state) (names []string) {
	for _, b := range s.heartbeats {
		if b.isRunning() && other.lastReportOf(b).Before(b.Reported) {
			names = append(names, b.Gateway)
		}
	}
	return names
}

// isRunning reports whether the gateway seems to be running. That stays true for up to silentAge after it's killed.
func (h heartbeat) isRunning() bool {
	return !h.Complete && h.Ended.IsZero() && time.Since(h.Reported) <= silentAge
}

// lastReportOf returns when b's gateway last reported according to s, or the zero time.
func (s state) lastReportOf(b storedHeartbeat) time.Time {
	for _, own := range s.heartbeats {
		if own.row.Key == b.row.Key {
			return own.Reported
		}
	}
	return time.Time{}
}

// SplitWarning returns the warning about gateways that write their usage only to the lock store.
func SplitWarning(names []string) string {
	return "GATEWAY_AUDIT_HISTORY: some gateways write their usage to GATEWAY_STORE instead, " +
		"so their requests are missing from bills: " + spelling.Printable(strings.Join(names, ", ")) +
		". First export their bills, because changing the setting doesn't move recorded usage. Then use the same setting on all gateways " +
		"(see docs/usage.md#moving-usage)"
}
