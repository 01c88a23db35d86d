package creditbucket

import (
	"encoding/json"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// ruleCase is one case from testdata/cases.json. It refills a bucket, checks whether the bucket has enough credits, and
// then charges them either way.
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
			t.Errorf("%s: got fits=%t and a deficit of %v, want %t and %v", c.Name, fits, after, c.Fits, c.After)
		}
	}
}

func TestBucket_GoImplementation(t *testing.T) {
	runCases(t, func(c ruleCase) (bool, float64) {
		l := Limit{c.Size, time.Duration(c.PeriodS) * time.Second}
		lacking := l.Refill(c.Lacking, time.Duration(c.PassedMS)*time.Millisecond)
		return l.Fits(lacking, c.Credits), l.Add(lacking, c.Credits)
	})
}

func TestBucket_LuaImplementation(t *testing.T) {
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

func TestUntil_ReturnsShortestWaitForEnoughCredits(t *testing.T) {
	l := Limit{10, 24 * time.Hour}
	for _, lacking := range []float64{7.25, 10, 19.5} {
		wait := l.Until(lacking, 3)
		if l.Fits(l.Refill(lacking, wait-time.Millisecond), 3) || !l.Fits(l.Refill(lacking, wait+time.Microsecond), 3) {
			t.Errorf("10 credits per day: Until(%v, 3) = %v, want the first moment at which the bucket holds 3 credits", lacking, wait)
		}
	}
}
