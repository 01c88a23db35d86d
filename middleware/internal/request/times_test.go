package request

import (
	"testing"
	"time"
)

func TestOverhead_ExcludesQueueAndUpstreamTime(t *testing.T) {
	r := Record{Duration: 10 * time.Second}
	r.SetTimes(6*time.Second, 3*time.Second)

	if got, hasOne := r.overhead(); got != time.Second || !hasOne {
		t.Errorf("a request of 10s that waited 6s for a slot and 3s for the API: got the overhead %v (has one: %t), want 1s", got, hasOne)
	}
}
