package admission

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestDeadlines_SharedContextExpiresOnTimeForEachRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var shared deadlines
		for range 100 {
			start := time.Now()
			ctx := shared.after(start, time.Second)
			go func() {
				<-ctx.Done()
				if took := time.Since(start); took < 990*time.Millisecond || took > time.Second {
					t.Errorf("a timeout of 1s expired after %v, want 990ms to 1s", took)
				}
			}()
			time.Sleep(3 * time.Millisecond)
		}
		time.Sleep(2 * time.Second)
	})
}
