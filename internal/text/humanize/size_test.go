package humanize

import "testing"

func TestExactSize_UsesTheLargestUnitWithoutRounding(t *testing.T) {
	for bytes, want := range map[int64]string{
		500: "500B", 10_000: "10KB", 1 << 20: "1MiB", 1536 << 10: "1536KiB", 9_999_500: "9999500B", 1 << 50: "1048576GiB",
	} {
		if got := ExactSize(bytes); got != want {
			t.Errorf("ExactSize(%d) = %q, want %q", bytes, got, want)
		}
		if got, ok := ParseSize(want); !ok || got != bytes {
			t.Errorf("ParseSize(%q) = %d, %t, want %d, true", want, got, ok, bytes)
		}
	}
}
