package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// This file checks rate limits against what clients saw. All servers share this machine's clock, so a request was counted
// between the time its client sent it and the time the response arrived.

// rateRule is a rate limit of one project, as its customers would describe it.
type rateRule struct {
	limit     int
	period    time.Duration
	perCaller bool
	paths     []string // the paths that it counts; nil for all
}

func (r rateRule) String() string {
	return fmt.Sprintf("%d in %s (per caller: %t, paths: %v)", r.limit, r.period, r.perCaller, r.paths)
}

// rateObservation is a response that one of the project's clients received.
type rateObservation struct {
	harness.Response
	user string // empty for a service-role key
}

func (r rateRule) counts(s rateObservation) bool {
	hasPath := r.paths == nil || slices.Contains(r.paths, s.Request.Path)
	return hasPath && (!r.perCaller || s.user != "")
}

// admittedIn returns how many admitted requests share a counter with s in the window that begins at start. Some requests
// span a window boundary, so it returns two numbers: those definitely in the window, and those that may have been counted in
// it before s.
func (r rateRule) admittedIn(start time.Time, s rateObservation, all []rateObservation) (surely, maybeBefore int) {
	end := start.Add(r.period)
	for _, other := range all {
		sharesCount := r.counts(other) && (!r.perCaller || other.user == s.user)
		if other.Status != http.StatusOK || !sharesCount {
			continue
		}

		if !other.Sent.Before(start) && other.Received.Before(end) {
			surely++
		}
		if other.Sent.Before(end) && !other.Received.Before(start) && other.Sent.Before(s.Received) {
			maybeBefore++
		}
	}
	return surely, maybeBefore
}

// checkRateRules returns an error for the first response that the rules can't explain.
func checkRateRules(rules []rateRule, all []rateObservation) error {
	for _, s := range all {
		applied := slices.DeleteFunc(slices.Clone(rules), func(r rateRule) bool { return !r.counts(s) })
		check := checkRateRefusal
		if s.Status == http.StatusOK {
			check = checkRateAdmission
		}

		if err := check(applied, s, all); err != nil {
			return fmt.Errorf("the user %q sent at %s, and got %v: %w", s.user, s.Sent.Format(time.StampMicro), s.Response, err)
		}
	}
	return nil
}

func checkRateAdmission(rules []rateRule, s rateObservation, all []rateObservation) error {
	for _, rule := range rules {
		if admitted, _ := rule.admittedIn(s.Sent.Truncate(rule.period), s, all); admitted > rule.limit {
			return fmt.Errorf("its window has admitted %d requests, want at most %v", admitted, rule)
		}
	}
	return nil
}

// checkRateRefusal requires a full window and a Retry-After that points to the end of that window.
func checkRateRefusal(rules []rateRule, s rateObservation, all []rateObservation) error {
	if err := s.Check(http.StatusTooManyRequests, "rate_limited"); err != nil {
		return err
	}

	wait := time.Duration(s.Number("Retry-After")) * time.Second
	if wait > time.Minute && s.Header.Get("X-Should-Retry") != "false" {
		return fmt.Errorf("it has to wait for %s, but lacks X-Should-Retry: false", wait)
	}

	var fullUntil []time.Time
	for _, rule := range rules {
		for start := s.Sent.Truncate(rule.period); start.Before(s.Received); start = start.Add(rule.period) {
			if _, admitted := rule.admittedIn(start, s, all); admitted >= rule.limit {
				fullUntil = append(fullUntil, start.Add(rule.period))
			}
		}
	}
	if len(fullUntil) == 0 {
		return fmt.Errorf("none of its windows was full: %v", rules)
	}

	// The wait is rounded up, and a gateway that remembers a refusal can only estimate the store's clock.
	const slack = 2 * time.Second
	matchesRetryAfter := func(end time.Time) bool {
		return !s.Received.Add(wait+time.Second/2).Before(end) && s.Sent.Add(wait-slack).Before(end)
	}
	if !slices.ContainsFunc(fullUntil, matchesRetryAfter) {
		return fmt.Errorf("it has to wait for %s, but its full windows end at %v", wait, fullUntil)
	}
	return nil
}
