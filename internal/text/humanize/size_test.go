package humanize

import "testing"

func TestSize_FormatsWithASuitableUnit(t *testing.T) {
	for _, c := range []struct {
		bytes                  int64
		exact, decimal, binary string
	}{
		{500, "500B", "500 B", "0.5 KiB"},
		{9999, "9999B", "9,999 B", "9.8 KiB"},
		{10_000, "10KB", "10 kB", "9.8 KiB"},
		{1 << 20, "1MiB", "1,049 kB", "1 MiB"},
		{1536 << 10, "1536KiB", "1,573 kB", "1.5 MiB"},
		{9_999_500, "9999500B", "10 MB", "9.5 MiB"},
		{1 << 50, "1048576GiB", "1,125,900 GB", "1024 TiB"},
	} {
		if got := ExactSize(c.bytes); got != c.exact {
			t.Errorf("ExactSize(%d) = %q, want %q", c.bytes, got, c.exact)
		}
		if got, ok := ParseSize(c.exact); !ok || got != c.bytes {
			t.Errorf("ParseSize(%q) = %d, %t, want %d, true", c.exact, got, ok, c.bytes)
		}

		if got := DecimalSize(c.bytes); got != c.decimal {
			t.Errorf("DecimalSize(%d) = %q, want %q", c.bytes, got, c.decimal)
		}
		if got := BinarySize(c.bytes); got != c.binary {
			t.Errorf("BinarySize(%d) = %q, want %q", c.bytes, got, c.binary)
		}
	}
}
