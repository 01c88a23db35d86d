package auditlog

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/audit"
)

func TestMiss_NamesTheLatestFlood(t *testing.T) {
	for want, flood := range map[string]Flood{
		"7 more requests without permission to use locks": {},
		"7 more requests with status 401":                 {Operation: audit.Forward, Status: 401},
	} {
		synctest.Test(t, func(t *testing.T) {
			archive := InMemory()
			log := New(io.Discard, Config{Keep: archive.Add})
			defer log.Close(t.Context()) //nolint:errcheck // can't fail without a file

			check := func(when, want string) {
				response := httptest.NewRecorder()
				request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/audit?id=import-8", nil)
				Search{Archive: archive, PendingFloods: log.PendingFloods}.ServeHTTP(response, request)
				if got := (Miss{ID: "import-8", Omitted: response.Header().Get(headerOmitted)}).Summary(); !strings.Contains(got, want) {
					t.Errorf("%s: the likeliest cause of a miss is %q, want %q", when, got, want)
				}
			}
			refuse := func(requests int) {
				for range requests {
					log.ChooseDestination(flood, Caller{}, Nowhere)
				}
			}

			refuse(floodEvents)
			check("while every refusal is recorded", "New events can take a second")
			refuse(7)
			check("during the flood", want)
			time.Sleep(time.Hour)
			check("after the flood", want)
			time.Sleep(floodSearchSpan)
			check("a day after the flood", "New events can take a second")
		})
	}
}
