package ownership

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/lockcore"
)

// longestFailure is how far past a lease's expiry to search for failed renewals. A renewal that arrived before the
// expiry is assumed to have finished by then.
const longestFailure = time.Minute

// readFailures finds the owner's renewals that arrived before the expiry but failed to extend the lease. Renewals that
// arrived later can't explain why the lease was lost.
func (l *loss) readFailures(ctx context.Context) error {
	extension := l.lease.extension
	wasReleased := l.lease.release != nil && !l.isLate(l.lease.release)
	if extension == nil || wasReleased || l.followsRefusal(extension) {
		return nil
	}

	q := l.query(audit.Unchanged)
	q.Operation = lockcore.Renew.String() // keep waiters' events from exhausting the search limit
	q.Since = extension.Time.Add(-lookAhead)
	if end := l.expiry().Add(longestFailure); end.After(q.Since) && end.Before(q.Until) {
		q.Until = end
	}

	page, _, err := l.source(ctx, q)
	l.hasUnread = !page.Next.IsZero()
	for _, e := range page.Entries {
		switch {
		case e.Owner != l.lease.owner || !l.wasTimely(e):
		case !isLost(e):
			l.failed = append(l.failed, e)
		case l.firstRefusal == nil:
			l.firstRefusal = e
		}
	}
	return err
}

// wasTimely reports whether a request arrived in time to save the lease. It must have arrived before both the expiry
// and the refusal, and definitely after the lease was last extended.
func (l *loss) wasTimely(e *audit.Entry) bool {
	request := l.clocks.timeOf(e)
	seemsEarlier := request.start.Before(l.expiry()) && request.start.Before(l.clocks.timeOf(l.refusal).start)

	// Timestamps alone can mislead: a late retry seems early if its gateway's clock is behind. To avoid blaming such a
	// retry, also require that the request precede the expiry or the refusal by more than the possible clock skew.
	isEarlier := seemsEarlier && (!l.mayFollowExpiry(e) || l.clocks.isBefore(e, l.refusal))

	// The store's timestamp for the extension is exact even if that request waited for the lock.
	extended, isExact := decidedAt(l.lease.extension)
	followsDecision := isExact && request.start.Sub(extended) > request.tolerance
	return isEarlier && (followsDecision || l.clocks.isBefore(l.lease.extension, e))
}

// mayFollowExpiry reports whether a request could have arrived after the expiry, allowing for clock skew.
func (l *loss) mayFollowExpiry(e *audit.Entry) bool {
	request := l.clocks.timeOf(e)
	return l.expiry().Sub(request.start) <= request.tolerance
}

func (l *loss) failuresCaveat() string {
	switch {
	case l.failuresErr != nil:
		return "The events couldn't be searched for failed renewals: " + strings.TrimSuffix(l.failuresErr.Error(), ".") + "."
	case l.hasUnread:
		return unreadFailures
	}
	return ""
}

// failures describes the failed renewals. It returns "" if there are none or the lease ended before its expiry.
func (l *loss) failures() string {
	if len(l.failed) == 0 || !l.isLate(l.refusal) || l.wasReplacedEarly() {
		return ""
	}

	last := l.failed[len(l.failed)-1]
	when := "before the expiry"
	if slices.ContainsFunc(l.failed, l.mayFollowExpiry) {
		when += ", by the gateway's clock"
	}

	result := fmt.Sprintf("got %d %s", last.Status, last.Code)
	if last.Limit != "" {
		result = "was refused by " + last.Limit
	}
	result += " (request " + last.RequestID + ")"
	if last.Reason != "" {
		result += ": " + strings.TrimSuffix(strings.TrimPrefix(last.Reason, "Not accepted: "), ".")
	}

	if len(l.failed) == 1 {
		return fmt.Sprintf("A renewal failed %s; it %s.", when, result)
	}
	return fmt.Sprintf("At least %d renewals failed %s; the last of them %s.", len(l.failed), when, result)
}
