package request

import (
	"slices"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
)

func TestAudit_OmitsIDIfThereAreTooManyTokensToSearchFor(t *testing.T) {
	for tokens, want := range map[int]string{maxSearchedTokens: "id", maxSearchedTokens + 1: ""} {
		r := Record{ExternalIDs: externalIDs{tokens: slices.Repeat([]string{"token"}, tokens)}}
		if got := r.withoutSecrets("id"); got != want {
			t.Errorf("with %d lock tokens: got the id %q, want %q", tokens, got, want)
		}
	}
}

func TestUnmatchedPath_IsOmittedIfTooLongToSearchForTheCredential(t *testing.T) {
	key := strings.Repeat("x", auth.MaxLength+1)
	var h fasthttp.RequestHeader
	h.SetRequestURI("/locks/job/" + key)
	h.Set("Authorization", "Bearer "+key)

	if got := unmatchedPath(&h); got != "" {
		t.Errorf("with a credential of %d bytes in the path: got the path %q, want none", len(key), got)
	}
}
