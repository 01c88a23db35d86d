package lockapi

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Job events, sent as the first word of protocol.HeaderJob.
const (
	jobStart     = "start"
	jobSucceeded = "succeeded"
	jobFailed    = "failed"
)

// maxAgo is the maximum time between the end of a run and its report.
const maxAgo = 24 * time.Hour

// maxReason is how many characters of protocol.HeaderJobReason are kept.
const maxReason = 64

// jobReason truncates a failure reason, replaces unprintable characters, and masks credentials and the request's lock
// token. It never rejects a reason, because failing the release would leave the lock held.
func jobReason(value []byte, lockTokens [][]byte) string {
	for _, token := range lockTokens {
		value = bytes.ReplaceAll(value, token, []byte("[token]"))
	}

	reason := request.MaskedStart(string(value))
	return strings.Map(func(r rune) rune {
		if isNotPrintableASCII(r) {
			return '?'
		}
		return r
	}, strings.Clone(reason[:min(len(reason), maxReason)]))
}

// parseJobHeader parses protocol.HeaderJob, which must start with one of the given events.
func parseJobHeader(values [][]byte, events ...string) (h request.JobHeader, err error) {
	if len(values) == 0 {
		return h, nil
	}

	parts := strings.Split(string(values[0]), ";")
	h.Event = strings.TrimSpace(parts[0])
	if len(values) > 1 || !slices.Contains(events, h.Event) {
		return request.JobHeader{}, invalidJob("be sent only once and begin with '" + strings.Join(events, "' or '") + "'")
	}

	given := jobParameters{}
	for _, part := range parts[1:] {
		name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		if _, repeated := given[name]; repeated {
			return request.JobHeader{}, invalidJob("not repeat a parameter")
		}
		given[name] = value
	}

	if err := readJobParameters(&h, given); err != nil {
		return request.JobHeader{}, err
	}
	return h, nil
}

// readJobParameters consumes the parameters allowed for h.Event. It returns an error if any are invalid or left over.
func readJobParameters(h *request.JobHeader, given jobParameters) error {
	var invalidOverdue, invalidPeriod, invalidAgo, invalidStart error

	// "overdue" is optional for every event. A finished run requires "started" and may have "ago". A success also
	// requires "period". Collect the names of the valid parameters for the error message.
	allowed := "'overdue'"
	if _, ok := given["overdue"]; ok {
		h.Overdue, invalidOverdue = given.takeSeconds("overdue", 1, int64(mark.MaxOverdue/time.Second))
	}
	if h.Event != jobStart {
		allowed = "'started', 'ago' and " + allowed
		h.Started, invalidStart = given.takeTime("started")
		h.Ago, invalidAgo = given.takeAgo()
	}
	if h.Event == jobSucceeded {
		allowed = "'period', " + allowed
		h.Period, invalidPeriod = given.takeSeconds("period", minTTL, maxTTL)
	}

	if len(given) > 0 {
		return invalidJob("have no parameters other than " + allowed + " when it begins with '" + h.Event + "'")
	}
	return cmp.Or(invalidPeriod, invalidStart, invalidAgo, invalidOverdue)
}

// jobParameters holds the parameters of a job header that haven't been read yet.
type jobParameters map[string]string

func (p jobParameters) take(name string) string {
	defer delete(p, name)
	return p[name]
}

func (p jobParameters) takeSeconds(name string, least, most int64) (time.Duration, error) {
	seconds, err := strconv.ParseInt(p.take(name), 10, 64)
	if err != nil || seconds < least || seconds > most {
		return 0, invalidJob(fmt.Sprintf("set '%s' to a whole number of seconds from %d to %d", name, least, most))
	}
	return time.Duration(seconds) * time.Second, nil
}

// takeAgo consumes the "ago" parameter, which defaults to 0.
func (p jobParameters) takeAgo() (time.Duration, error) {
	if _, ok := p["ago"]; !ok {
		return 0, nil
	}

	seconds, err := strconv.ParseFloat(p.take("ago"), 64)
	inRange := seconds >= 0 && seconds <= maxAgo.Seconds() // false for NaN
	if err != nil || !inRange {
		return 0, invalidJob(fmt.Sprintf("set 'ago' to a number of seconds from 0 to %.f", maxAgo.Seconds()))
	}
	return time.Duration(seconds * float64(time.Second)).Round(time.Millisecond), nil
}

func (p jobParameters) takeTime(name string) (time.Time, error) {
	t, err := time.Parse(time.RFC3339, p.take(name))
	if err != nil || !mark.IsStart(t) {
		return t, invalidJob("set '" + name + "' to a time like 2026-12-17T02:00:04.120Z")
	}
	return t, nil
}

func invalidJob(rule string) error {
	return request.Invalid("The " + protocol.HeaderJob + " header must " + rule + ".")
}
