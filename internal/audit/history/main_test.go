package history

import (
	"os"
	"testing"
)

// TestMain initializes zstd outside any synctest bubble. zstd creates its channels on first use, and channels created
// in one bubble can't be used in another.
func TestMain(m *testing.M) {
	if _, err := decompressor().DecodeAll(compressor().EncodeAll([]byte("event"), nil), nil); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}
