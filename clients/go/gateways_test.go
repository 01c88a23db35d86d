package locks

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const twoGateways = "http://gw1.example.com,http://gw2.example.com"

// A request for a held lock may wait for 25 seconds, but a gateway that drops packets must not delay it that long.
func TestGateways_WaitingRequestGivesUpOnASlowConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()

		var secondDial time.Duration
		client := New(twoGateways, "sk-key")
		client.HTTPClient.Transport = &http.Transport{DialContext: func(_ context.Context, _, address string) (net.Conn, error) {
			if strings.HasPrefix(address, "gw2") && ctx.Err() == nil {
				secondDial = time.Since(start)
				cancel()
			}
			<-ctx.Done()
			return nil, errors.New("no route")
		}}

		_ = client.send(ctx, request{method: http.MethodPost, wait: maxRequestWait, timeout: time.Minute}, nil)
		if secondDial != failoverTimeout {
			t.Errorf("the client tried the second gateway after %v, want %v", secondDial, failoverTimeout)
		}
	})
}

func TestGateways_BlockedLogDoesNotHoldUpTheCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := New(twoGateways, "sk-key")
		client.OnFailover = func(string, error) { <-t.Context().Done() }
		client.HTTPClient.Transport = transport(func(r *http.Request) (*http.Response, error) {
			if r.URL.Host == "gw1.example.com" {
				return response{Status: 200, Text: `{"status":"maintenance"}`}.http(), nil
			}
			return response{Status: 200, Text: `{"held":true}`}.http(), nil
		})

		if lock, err := client.Get(t.Context(), "job"); err != nil || !lock.Held {
			t.Errorf("Get: got %+v and error %v, want the second gateway's held lock", lock, err)
		}
	})
}

func TestGateways_AreNotBlamedForAnInvalidKey(t *testing.T) {
	_, err := New(twoGateways, "sk-\nkey").Get(t.Context(), "job")
	if err == nil || !strings.HasPrefix(err.Error(), "job: invalid key") {
		t.Errorf("Get: got error %v, want one about only the key", err)
	}
}
