package assembly

import (
	"context"
	"testing"
	"testing/synctest"
)

func TestShutdown_PortClosesAfterThreeDoubtsInARow(t *testing.T) {
	// In the reads, a dot shows that the gateway is alone, and an x fails or shows another gateway.
	for _, reads := range []string{"xxx", "..xxx", "x.xx.xx..xxx"} {
		synctest.Test(t, func(t *testing.T) {
			count := 0
			waitWhileAlone(t.Context(), func(context.Context) bool {
				count++
				return count <= len(reads) && reads[count-1] == '.'
			})

			if count != len(reads) {
				t.Errorf("with the reads %s, the port closed after %d, want after the last", reads, count)
			}
		})
	}
}
