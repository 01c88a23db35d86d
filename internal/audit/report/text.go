package report

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// MS is a duration in milliseconds, or Unknown.
type MS float64

// Unknown marks a value that can't be derived from the events.
const Unknown = -1

// rounded returns the duration with four significant digits.
func (ms MS) rounded() MS {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(float64(ms), 'g', 4, 64), 64) // can't fail
	return MS(rounded)
}

// String formats the duration for display, like "0.42 ms", "14 ms" or "1.6 s". It returns "" for Unknown.
func (ms MS) String() string {
	switch {
	case ms < 0:
		return ""
	case ms == 0:
		return "0 ms"
	case ms < 0.995:
		return fmt.Sprintf("%.2f ms", max(0.01, float64(ms)))
	case ms < 9.95:
		return fmt.Sprintf("%.1f ms", float64(ms))
	case ms < 999.5:
		return fmt.Sprintf("%.0f ms", float64(ms))
	case ms < 99_950:
		return fmt.Sprintf("%.1f s", float64(ms)/1000)
	}
	return humanize.Count(int64(math.Round(float64(ms)/1000))) + " s"
}

// Share is a fraction from 0 to 1, or Unknown.
type Share float64

func shareOf(part, whole int64) Share {
	if whole == 0 {
		return Unknown
	}
	return Share(part) / Share(whole)
}

// String formats the share like "32%", but never rounds it to 0% or 100%. It returns "" for Unknown.
func (s Share) String() string {
	switch {
	case s < 0:
		return ""
	case s > 0 && s < 0.005:
		return "<1%"
	case s < 1 && s >= 0.995:
		return ">99%"
	}
	return fmt.Sprintf("%.0f%%", 100*float64(s))
}

// Times returns a breakdown of a request's duration, like "overhead 1.4 ms, queue 80 ms, API 1.6 s", or "" if the event
// doesn't have one.
func Times(e *audit.Event) string {
	overhead := Overhead(e)
	switch {
	case e.Code == eventcode.RequestTimeout: // the event attributes time spent waiting for the client to the API
		return ""
	case overhead != Unknown:
		return fmt.Sprintf("overhead %s, queue %s, API %s", overhead, MS(e.QueueMS), MS(e.UpstreamMS))
	case e.QueueMS > 0 && e.UpstreamMS == 0:
		return fmt.Sprintf("queue %s, and not sent to the API", MS(e.QueueMS))
	}
	return ""
}

// EndText describes an end event, like "ended by the API after 3.0 s; first byte after 1.0 s, 500 B sent".
func EndText(e *audit.Event) string {
	if !endsStream(e) {
		return "the response ended after " + MS(e.TotalMS).String()
	}

	text := fmt.Sprintf("ended by %s after %s", eventcode.DescribeEndedBy(e.EndedBy), MS(e.TotalMS))
	switch {
	case e.BytesSent > 0:
		text += fmt.Sprintf("; first byte after %s, %s sent", MS(e.FirstByteMS), Bytes(e.BytesSent))
	case e.Upstream != "": // an embedding app has no upstream, and doesn't count its streams' bytes
		text += "; nothing sent"
	}

	if e.BytesReceived > 0 {
		text += ", " + Bytes(e.BytesReceived) + " received"
	}
	return text
}

// Bytes formats a size for display, like "500 B" or "12 kB". It returns "" for Unknown.
func Bytes(n int64) string {
	if n < 0 {
		return ""
	}
	return humanize.DecimalSize(n)
}

// spanText returns text like "from 04:51 to 05:06 UTC". It includes dates unless both times are today.
func spanText(first, last, now time.Time) string {
	layout := "15:04"
	if last.Sub(first) < 2*time.Minute {
		layout = time.TimeOnly
	}
	if !isSameDay(first, now) || !isSameDay(last, now) {
		layout = time.DateOnly + " " + layout
	}
	return fmt.Sprintf("from %s to %s UTC", first.UTC().Format(layout), last.UTC().Format(layout))
}

func isSameDay(a, b time.Time) bool {
	return a.UTC().Format(time.DateOnly) == b.UTC().Format(time.DateOnly)
}

// rateText returns text like ", 18 a second", using the shortest unit that gives a rate of at least 2. It returns "" if
// span is under a second.
func rateText(requests int64, span time.Duration) string {
	if span < time.Second {
		return ""
	}

	perSecond := float64(requests) / span.Seconds()
	for _, unit := range []struct {
		name    string
		seconds float64
	}{{"a second", 1}, {"a minute", 60}, {"an hour", 3600}, {"a day", 86_400}} {
		if rate := perSecond * unit.seconds; rate >= 2 {
			return ", " + humanize.Count(int64(math.Round(rate))) + " " + unit.name
		}
	}
	return ""
}
