package upgrade

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

const fenceHeader = "X-Volcano-Fence"

const lockedRoutes = `
routes:
  /: {auth: deny}
  /jobs/{id}/*: {auth: service_role, lock: "job:{id}", buffer_body: false}
`

// Each release must enforce a route's lock for leases that the other one grants and ends, and the other one must be able
// to look up the refusals.
func TestLocks_ProtectRoutesAcrossReleases(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		api := startUploadAPI(t)
		previous, current := startBoth(t, lockedRoutes, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": api.url})

		bothWays(t, previous, current, func(t *testing.T, forwarder, granter *harness.Gateway) {
			checkLockedRoute(t, forwarder, granter)
			checkAbortedUpload(t, api, forwarder, granter)
		})
	})
}

// uploadAPI is an upstream that reports the progress of each POST request.
type uploadAPI struct {
	url   string
	began chan struct{}
	ended chan error // the result of reading the body
}

func startUploadAPI(t *testing.T) uploadAPI {
	const uploads = 2 // one per release, so that the handler never blocks after a failed check
	api := uploadAPI{began: make(chan struct{}, uploads), ended: make(chan error, uploads)}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			api.began <- struct{}{}
			_, err := io.Copy(io.Discard, r.Body)
			api.ended <- err
		}
	}))
	t.Cleanup(server.Close)
	api.url = server.URL
	return api
}

func checkLockedRoute(t *testing.T, forwarder, granter *harness.Gateway) {
	project, owner := uuid.New(), uuid.New()
	worker, locks := forwarder.Client(t, project), granter.Client(t, project)
	fence := fmt.Sprint("job:7=", locks.Acquire("job:7", owner, 600).Granted(http.StatusCreated).Token)
	write := harness.Request{Method: http.MethodPut, Path: "/jobs/7"}
	otherWrite := harness.Request{Method: http.MethodPut, Path: "/jobs/8"}

	if got := worker.Do(write.With(fenceHeader, fence)); got.Status != http.StatusOK {
		t.Errorf("the holder's write: got %v, want status 200", got)
	}
	unfenced := worker.Do(write).Want(http.StatusPreconditionRequired, "lock_required")
	wrongLock := worker.Do(otherWrite.With(fenceHeader, fence)).Want(http.StatusPreconditionRequired, "lock_required")

	locks.Release("job:7", owner).Want(http.StatusNoContent, "")
	stale := worker.Do(write.With(fenceHeader, fence)).Want(http.StatusPreconditionFailed, "lease_ended")

	for field, refusal := range map[string]harness.Response{
		`"code":"lock_required"`: unfenced,
		`"lock_key":"job:8"`:     wrongLock,
		`"code":"lease_ended"`:   stale,
	} {
		granter.UntilAdmin(t, "/audit?request_id="+refusal.Header.Get(harness.RequestIDHeader), field)
	}
}

func checkAbortedUpload(t *testing.T, api uploadAPI, forwarder, granter *harness.Gateway) {
	project, owner := uuid.New(), uuid.New()
	locks := granter.Client(t, project)
	held := locks.Acquire("job:7", owner, 600).Granted(http.StatusCreated)

	conn := harness.Connect(t, forwarder)
	fmt.Fprintf(conn, "POST /jobs/7 HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n%s: job:7=%d\r\n%s\r\n5\r\nfirst\r\n",
		locks.Credential, fenceHeader, held.Token, harness.ChunkedHeader)
	select {
	case <-api.began:
	case <-time.After(harness.MaxWait):
		t.Fatal("the holder's upload: the API got no request, want the first chunk")
	}

	locks.Release("job:7", owner).Want(http.StatusNoContent, "")
	time.Sleep(200 * time.Millisecond) // the gateway relies on its last check for 100 ms
	fmt.Fprint(conn, "0\r\n\r\n")

	response, body, err := harness.ReadResponse(bufio.NewReader(conn), false)
	if err != nil {
		t.Fatalf("finishing an upload after the release: got %v, want status 412", err)
	}
	if response.StatusCode != http.StatusPreconditionFailed {
		t.Fatalf("finishing an upload after the release: got %d %s, want status 412", response.StatusCode, body)
	}
	if err := <-api.ended; err == nil {
		t.Error("finishing an upload after the release: the API got the whole body, want a read error")
	}
	granter.UntilAdmin(t, "/audit?request_id="+response.Header.Get(harness.RequestIDHeader), `"upstream":`)
}
