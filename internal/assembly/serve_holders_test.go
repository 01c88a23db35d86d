package assembly

import (
	"context"
	"testing"
	"testing/synctest"
)

func TestShutdown_ClosesPortAfterThreeConsecutiveNotAlonePolls(t *testing.T) {
	// Each character is one poll: a dot finds this gateway alone, and an x fails or finds another gateway.
	for _, reads := range []string{"xxx", "..xxx", "x.xx.xx..xxx"} {
		synctest.Test(t, func(t *testing.T) {
			count := 0
			waitWhileAlone(t.Context(), func(context.Context) bool {
				count++
				return count <= len(reads) && reads[count-1] == '.'
			})

			if count != len(reads) {
				t.Errorf("with the polls %s, the port closed after poll %d, want after the last one", reads, count)
			}
		})
	}
}
