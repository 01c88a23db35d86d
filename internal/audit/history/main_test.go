package history

import (
	"os"
	"testing"
)

// TestMain uses zstd once. It creates its channels at the first use, and those made in a synctest bubble fail in the next.
func TestMain(m *testing.M) {
	if _, err := decompressor().DecodeAll(compressor().EncodeAll([]byte("event"), nil), nil); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}
