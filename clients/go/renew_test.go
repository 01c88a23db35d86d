package locks

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// renewal records a renewal request that the gateway received during a store outage.
type renewal struct {
	at     time.Duration // time since the acquire
	prefer string
}

// useGatewayWithStoreOutage connects the default transport to a gateway that grants acquires and responds to every
// other request with 503. It returns a channel of the renewals received.
func useGatewayWithStoreOutage(t *testing.T) <-chan renewal {
	p := usePipes(t, 0, 0, "")
	renewals := make(chan renewal, 1000)
	start := time.Now()

	defaultTransport.DialContext = func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go p.serve(far, func(r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			status, body := http.StatusServiceUnavailable, ""
			if r.Method == http.MethodPost {
				status, body = http.StatusCreated, `{"fencing_token":1}`
			}
			if r.Method == http.MethodPatch {
				renewals <- renewal{time.Since(start), r.Header.Get("Prefer")}
			}
			fmt.Fprintf(far, "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s", status, len(body), body)
		})
		return near, nil
	}
	return renewals
}

func TestRenew_WaitsForStoreOnlyWhenRetryIsUnlikelyToHelp(t *testing.T) {
	for name, c := range map[string]struct {
		grace           time.Duration
		customTransport bool
		waitsFrom       time.Duration
	}{
		"by default":       {waitsFrom: 27 * time.Second},
		"with Grace":       {grace: 5 * time.Second, waitsFrom: 22 * time.Second},
		"custom transport": {customTransport: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				renewals := useGatewayWithStoreOutage(t)
				client := New("http://gateway.test", "sk-key")
				if c.customTransport {
					client.HTTPClient.Transport = defaultTransport.Clone()
				}

				lease, err := client.Acquire(t.Context(), "job", Grace(c.grace))
				if err != nil {
					t.Fatal(err)
				}
				<-lease.Context().Done()

				waitedInTime := false
				for len(renewals) > 0 {
					r := <-renewals
					want := "wait=0"
					if r.at >= c.waitsFrom {
						want = ""
					}
					if r.prefer != want {
						t.Errorf("the renewal after %v has Prefer: %q, want %q", r.at, r.prefer, want)
					}
					waitedInTime = waitedInTime || (r.prefer == "" && r.at < 29*time.Second-c.grace)
				}
				if !waitedInTime {
					t.Error("no renewal waited for the store before the work had to stop, want at least one")
				}
			})
		})
	}
}

func TestGrace_RejectsInvalidValuesAndDetachedLeases(t *testing.T) {
	client := New("http://gateway.test", "sk-key")
	_, negative := client.Acquire(t.Context(), "job", Wait(0), Grace(-time.Second))
	_, tooLong := client.Acquire(t.Context(), "job", Wait(0), Grace(30*time.Second))
	_, detached := client.AcquireDetached(t.Context(), "job", Wait(0), Grace(time.Second))

	for name, err := range map[string]error{"negative": negative, "as long as the TTL": tooLong, "detached": detached} {
		if !strings.Contains(fmt.Sprint(err), "Grace") {
			t.Errorf("%s: got the error %v, want one that names Grace", name, err)
		}
	}
}
