package mask

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

func TestMethod(t *testing.T) {
	const shortestAdopted = "AdoptedKeyOf16Ch"
	issued := issuedkey.New("sk-")
	id := "{" + issuedkey.HashOf([]byte(issued)).ID() + "}"

	for method, want := range map[string]string{
		"":                       "",
		"patch":                  "patch",
		"VERSION-CONTROL":        "VERSION-CONTROL",
		"BASELINE-CONTROL":       "BASELINE-CONTROL",
		"UPDATEREDIRECTREF":      "UPDATEREDIRECTREF",
		uuid.NewString():         Placeholder,
		shortestAdopted:          Placeholder,
		issued:                   id,
		id:                       id,
		issued + shortestAdopted: Placeholder,
	} {
		if got := Method(method); got != want {
			t.Errorf("Method(%q) = %q, want %q", method, got, want)
		}
	}
}
