package autotls

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// The file and the row in testdata come from a 0.13.0 gateway that got one certificate from Pebble. Don't regenerate them.
func TestReleasedCertificates_AreStillReadable(t *testing.T) {
	const (
		authority = "https://127.0.0.1:41545/dir"
		storedAs  = "9bb1b7f534df716b"
		jwtSecret = "the-secret-of-the-recorded-certificates"
		serial    = "572968134CEFA247"
	)
	if got := idOf(authority); got != storedAs {
		t.Errorf("the file and the row are named %s, want %s", got, storedAs)
	}

	inFile, err := readFile(filepath.Join("testdata", "0.13.0.json"))
	must(t, err)

	sealed, err := os.ReadFile(filepath.Join("testdata", "0.13.0.row.json"))
	must(t, err)
	rows := lists.InMemory()
	must(t, rows.Put(t.Context(), "certificates", lists.Row{Key: lists.Key{Group: "acme", Name: storedAs}, Value: bytes.TrimSpace(sealed)}))

	var inRow state
	shared := row{storage: rows, directory: authority, secrets: [][]byte{[]byte(jwtSecret)}}
	must(t, shared.update(t.Context(), false, func(stored state) state {
		inRow = stored
		return stored
	}))

	for place, s := range map[string]state{"file": inFile, "row": inRow} {
		if parseKey(s.Account.Key) == nil {
			t.Errorf("the %s has no account, want the one that 0.13.0 wrote", place)
		}

		certificate, err := parsePEM(s.Names["api.example.test"].PEM)
		if err != nil {
			t.Errorf("the certificate in the %s: %v", place, err)
		} else if got := fmt.Sprintf("%X", certificate.Leaf.SerialNumber); got != serial {
			t.Errorf("the %s has the certificate %s, want %s", place, got, serial)
		}
	}
}
