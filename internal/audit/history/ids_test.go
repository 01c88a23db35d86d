package history

import (
	"testing"
	"time"
)

func TestUnindexedUntil_IsThePresentWithoutANote(t *testing.T) {
	if now := time.Now().UnixMicro(); unindexedUntil(nil) < now {
		t.Error("a history without the index note counts as indexed, want it scanned")
	}

	if got := unindexedUntil(map[string]string{unindexedNote: "100"}); got != 100 {
		t.Errorf("index note at 100: got %d, want 100", got)
	}
}
