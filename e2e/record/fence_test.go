package record

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func (l *lease) fence(request harness.Request) harness.Request {
	return request.With("X-Volcano-Fence", fmt.Sprintf("%s=%d", l.Key, l.Token))
}

// useLockedRoute covers the holder's request, requests that name no lock or the wrong one, and an aborted upload.
func (r *recording) useLockedRoute() {
	c := r.worker(syncer)
	held := r.acquire(lease{Project: syncer, Key: "import:7", TTL: 600})
	write := harness.Request{Method: http.MethodPut, Path: "/imports/7"}
	otherWrite := harness.Request{Method: http.MethodPut, Path: "/imports/8"}

	r.send(c, held.fence(write), http.StatusOK)
	c.Do(write).Want(http.StatusPreconditionRequired, "lock_required")
	c.Do(held.fence(otherWrite)).Want(http.StatusPreconditionRequired, "lock_required")
	r.releaseDuringUpload(c, held, write)
}

// releaseDuringUpload releases the lease after forwarding has begun, but before the end of the request's body.
func (r *recording) releaseDuringUpload(c *harness.Client, l *lease, upload harness.Request) {
	request, err := c.HTTPRequest(l.fence(upload))
	must(r.t, err)
	body, sender := io.Pipe()
	request.Body, request.GetBody, request.ContentLength = body, nil, -1

	result := make(chan string, 1)
	go func() {
		response, err := c.HTTP.Do(request)
		if err != nil {
			result <- err.Error()
			return
		}
		defer response.Body.Close() //nolint:errcheck // only read

		text, _ := io.ReadAll(response.Body) // a partial body fails the check below
		result <- fmt.Sprintf("%d %s", response.StatusCode, text)
	}()

	_, err = io.WriteString(sender, hello)
	must(r.t, err)
	time.Sleep(time.Second) // long enough for forwarding to begin, and for the gateway to need another check
	r.release(l, nil)
	must(r.t, sender.Close())

	if got := <-result; !strings.HasPrefix(got, "412 ") || !strings.Contains(got, "aborted") {
		r.t.Fatalf("%s %s with a release during the upload: got %s, want 412 for an aborted upload", upload.Method, upload.Path, got)
	}
}
