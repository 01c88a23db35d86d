package auditlog

import (
	"net/url"
	"strings"
	"testing"
)

func TestParseQuery_IgnoresTypographicCharactersInRequestID(t *testing.T) {
	const id = "4bf92f35-77b3-4da6-a3ce-929d0e0e4736"
	pasted := strings.ReplaceAll(id, "-", "\u2011") + "\u200b"

	q, err := ParseQuery(url.Values{"request_id": {pasted}}, nil)
	if err != nil || q.RequestID != id {
		t.Errorf("parsing %+q: got %q and error %v, want %s", pasted, q.RequestID, err, id)
	}
}
