package eventcode

import "testing"

// Stored events contain this text, so it must never change.
func TestSentFence_TextIsStable(t *testing.T) {
	const stored = "the request sent 1797499052964521"
	if got := SentFence(1797499052964521); got != stored {
		t.Errorf("the reason is %q, want %q", got, stored)
	}

	for reason, want := range map[string]int64{stored: 1797499052964521, "": 0, "7": 0, stored + "0000": 0} {
		if got := ParseSentFence(reason); got != want {
			t.Errorf("ParseSentFence(%q) = %d, want %d", reason, got, want)
		}
	}
}
