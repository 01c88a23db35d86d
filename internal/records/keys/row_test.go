package keys

import (
	"testing"
	"time"
)

func TestRow_StillTriedStateLastsSevenDays(t *testing.T) {
	const week = 7 * 24 * time.Hour
	tried := time.Now()

	for state, row := range map[string]Row{
		"revoked": {LastUsed: &tried, Revoked: true, StillTried: true},
		"expired": {LastUsed: &tried, ExpiresAt: new(tried.Add(-time.Hour))},
	} {
		for age, want := range map[time.Duration]string{week - time.Second: state + ", still tried", week: state} {
			if got := row.State(tried.Add(age)); got != want {
				t.Errorf("%v after the last attempt: got the state %q, want %q", age, got, want)
			}
		}
	}
}
