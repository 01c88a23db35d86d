package history

import (
	"testing"
	"time"
)

func TestUnindexedUntil_AdvancesOnlyForGatewaysThatDoNotIndexIDs(t *testing.T) {
	if now := time.Now().UnixMicro(); unindexedUntil(nil) < now {
		t.Error("a history without the index note counts as indexed, want it scanned")
	}

	for heartbeat, want := range map[string]int64{"gateway:OLD": 300, "gateway:NEW" + indexesIDs: 100} {
		if got := unindexedUntil(map[string]string{unindexedNote: "100", heartbeat: "7 200 300 host"}); got != want {
			t.Errorf("index note at 100 and heartbeat %s due at 300: got %d, want %d", heartbeat, got, want)
		}
	}
}
