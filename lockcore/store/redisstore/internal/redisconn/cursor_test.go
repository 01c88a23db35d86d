package redisconn

import (
	"strconv"
	"testing"
)

func TestScan_AcceptsAServerThatAlwaysRepeatsAFewNames(t *testing.T) {
	t.Parallel()
	const names = 1000
	err := ScanPages(func(_ uint64, found func(string)) (uint64, error) {
		for i := range names + 5 {
			found(strconv.Itoa(i % names))
		}
		return 0, nil
	})
	if err != nil {
		t.Errorf("a scan that repeats 5 of %d names got %v, want no error", names, err)
	}
}
