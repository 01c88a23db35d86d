package mask

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

func TestMethod(t *testing.T) {
	const shortestKey = "AdoptedKeyOf16Ch"
	for method, want := range map[string]string{
		"":                   "",
		"patch":              "patch",
		"VERSION-CONTROL":    "VERSION-CONTROL",
		"BASELINE-CONTROL":   "BASELINE-CONTROL",
		"UPDATEREDIRECTREF":  "UPDATEREDIRECTREF",
		shortestKey:          Placeholder,
		issuedkey.New("sk-"): Placeholder,
		uuid.NewString():     Placeholder,
	} {
		if got := Method(method); got != want {
			t.Errorf("Method(%q) = %q, want %q", method, got, want)
		}
	}
}
