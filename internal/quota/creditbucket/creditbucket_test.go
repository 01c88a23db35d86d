package creditbucket

import (
	"encoding/json"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// ruleCase refills a bucket, asks whether credits fit, and then adds them whether or not they do.
type ruleCase struct {
	Name     string
	Size     int64
	PeriodS  int64 `json:"period_s"`
	Lacking  float64
	PassedMS int64 `json:"passed_ms"`
	Credits  int64
	Fits     bool
	After    float64
}

func runCases(t *testing.T, apply func(ruleCase) (fits bool, after float64)) {
	t.Helper()
	text, err := os.ReadFile("testdata/cases.json")
	if err != nil {
		t.Fatal(err)
	}

	var cases []ruleCase
	if err := json.Unmarshal(text, &cases); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		if fits, after := apply(c); fits != c.Fits || after != c.After {
			t.Errorf("%s: fits is %t and the bucket then lacks %v, want %t and %v", c.Name, fits, after, c.Fits, c.After)
		}
	}
}

func TestRule_InGo(t *testing.T) {
	runCases(t, func(c ruleCase) (bool, float64) {
		l := Limit{c.Size, time.Duration(c.PeriodS) * time.Second}
		lacking := l.Refill(c.Lacking, time.Duration(c.PassedMS)*time.Millisecond)
		return l.Fits(lacking, c.Credits), l.Add(lacking, c.Credits)
	})
}

func TestRule_InLua(t *testing.T) {
	const apply = `
local bucket = {size = ARGV[1] + 0, period = ARGV[2] * 1000000, lacking = ARGV[3] + 0}
refill_bucket(bucket, ARGV[4] * 1000)
local fits = fits_bucket(bucket, ARGV[5] + 0)
add_to_bucket(bucket, ARGV[5] + 0)
return {tostring(fits), string.format('%.17g', bucket.lacking)}`

	client := redistest.Start(t).Client(t)
	runCases(t, func(c ruleCase) (bool, float64) {
		reply, err := client.Eval(t.Context(), Script+apply, nil, c.Size, c.PeriodS, c.Lacking, c.PassedMS, c.Credits).StringSlice()
		if err != nil {
			t.Fatal(err)
		}

		after, err := strconv.ParseFloat(reply[1], 64)
		if err != nil {
			t.Fatal(err)
		}
		return reply[0] == "true", after
	})
}

func TestUntil_IsTheFirstMomentAtWhichTheCreditsFit(t *testing.T) {
	l := Limit{10, 24 * time.Hour}
	for _, lacking := range []float64{7.25, 10, 19.5} {
		wait := l.Until(lacking, 3)
		if l.Fits(l.Refill(lacking, wait-time.Millisecond), 3) || !l.Fits(l.Refill(lacking, wait+time.Microsecond), 3) {
			t.Errorf("a bucket that lacks %v of 10 a day is said to have 3 after %v, which is too early or too late", lacking, wait)
		}
	}
}
