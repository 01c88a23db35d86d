package input

import (
	"errors"
	"flag"
	"math"
	"regexp"
	"strconv"
	"time"
)

var days = regexp.MustCompile(`[0-9.]+d`)

// ParseDuration is [time.ParseDuration] for a setting or flag, with the unit d for 24 hours. Its error
// says what to write.
func ParseDuration(text string) (time.Duration, error) {
	// time.ParseDuration doesn't know days, so rewrite them as milliseconds.
	text = days.ReplaceAllStringFunc(Clean(text), func(part string) string {
		count, err := strconv.ParseFloat(part[:len(part)-1], 64)
		if err != nil {
			return part // time.ParseDuration rejects it below
		}
		return strconv.FormatFloat(math.Round(count*24*60*60*1000), 'f', 0, 64) + "ms"
	})

	if value, err := time.ParseDuration(text); err == nil {
		return value, nil
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		return 0, errors.New("add a unit, as in 30s, 5m, 24h or 90d")
	}
	return 0, errors.New("use the units ms, s, m, h and d without spaces, as in 30s, 1h30m or 90d, up to 292 years")
}

// Duration is a flag.Value that uses [ParseDuration]. Use it as flags.Var((*input.Duration)(&ttl), …).
type Duration time.Duration

var _ flag.Value = (*Duration)(nil)

// String implements flag.Value.
func (d *Duration) String() string { return time.Duration(*d).String() }

// Set implements flag.Value.
func (d *Duration) Set(text string) error {
	value, err := ParseDuration(text)
	if err == nil {
		*d = Duration(value)
	}
	return err
}
