package bench

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareBufferBodySmall prints the CPU time for requests whose bodies stay in memory. The baseline streams them,
// and runs the -against binary if one is given. The target is a ratio of at most 1.03.
func TestCompareBufferBodySmall(t *testing.T) {
	api := startReadingAPI(t)
	needTools(t, "wrk")
	servers := []server{
		startUploadGateway(t, harness.Binary(), api, "auth: off"),
		startUploadGateway(t, cmp.Or(*against, harness.Binary()), api, "auth: off, buffer_body: false"),
	}

	printRow("CPU time per request", "buffered", "streamed")
	printRow("GET", cpuPerRequest(t, servers, "")...)
	for _, kib := range []int{1, 16, 64} {
		printRow(fmt.Sprintf("PUT %d KiB", kib), cpuPerRequest(t, servers, putScript(kib<<10))...)
	}
}

// TestCompareBufferBodyLarge prints the CPU time for requests whose bodies nginx writes to a file with its default
// buffering. The target is a ratio of at most 1.5.
func TestCompareBufferBodyLarge(t *testing.T) {
	api := startReadingAPI(t)
	needTools(t, "nginx")
	servers := []server{startUploadGateway(t, harness.Binary(), api, "auth: off"), startBufferingNginx(t, api)}

	printRow("CPU time per request", "gateway", "nginx")
	for _, mib := range []int{1, 4, 20} {
		body := make([]byte, mib<<20)
		printRow(fmt.Sprintf("PUT %d MiB", mib), inRounds("%.2f ms", func() []float64 { return cpuPerUpload(t, servers, body) })...)
	}
}

// cpuPerUpload sends each server about 400 MiB in turns of four concurrent uploads, and returns its CPU time per upload in
// milliseconds. wrk would end its turns in the middle of an upload, and not count that one.
func cpuPerUpload(t *testing.T, servers []server, body []byte) (costs []float64) {
	const concurrent = 4
	turns := (400 << 20) / (concurrent * len(body))

	for _, s := range servers {
		costs = append(costs, -s.cpuTime(t).Seconds())
	}
	for range turns {
		for _, s := range servers {
			var uploads sync.WaitGroup
			for range concurrent {
				uploads.Go(func() { put(t, s, bytes.NewReader(body), len(body)) })
			}
			uploads.Wait()
		}
	}

	for i, s := range servers {
		costs[i] = (costs[i] + s.cpuTime(t).Seconds()) * 1000 / float64(turns*concurrent)
	}
	return costs
}

// TestCompareBufferBodyMemory prints the peak memory for 16 uploads of 20 MiB, none of which ends until all are nearly
// complete. The target is that all succeed within 128 MiB.
func TestCompareBufferBodyMemory(t *testing.T) {
	api := startReadingAPI(t)
	needTools(t, "nginx")
	const uploads = 16
	body := make([]byte, 20<<20)

	var succeeded, peak []any
	for _, s := range []server{startUploadGateway(t, harness.Binary(), api, "auth: off"), startBufferingNginx(t, api)} {
		var nearlyComplete, ended sync.WaitGroup
		var count atomic.Int64
		nearlyComplete.Add(uploads)

		for range uploads {
			ended.Go(func() {
				arrive := sync.OnceFunc(nearlyComplete.Done)
				defer arrive() // a refused upload must not block the others

				lastByte := &delayedReader{Reader: bytes.NewReader(body[:1]), wait: func() { arrive(); nearlyComplete.Wait() }}
				if put(t, s, io.MultiReader(bytes.NewReader(body[1:]), lastByte), len(body)) {
					count.Add(1)
				}
			})
		}
		ended.Wait()

		succeeded = append(succeeded, count.Load())
		peak = append(peak, fmt.Sprintf("%.0f MiB", s.memory(t, "VmHWM")))
	}

	printRow("16 overlapping uploads of 20 MiB", "gateway", "nginx")
	printRow("succeeded", succeeded...)
	printRow("peak memory", peak...)
}

// delayedReader calls wait before each read.
type delayedReader struct {
	io.Reader
	wait func()
}

func (r *delayedReader) Read(p []byte) (int, error) {
	r.wait()
	return r.Reader.Read(p)
}

// startReadingAPI returns the address of an API that reads each body, unless it skips the benchmark. nginx as the API
// would respond first, which ends an upload early.
func startReadingAPI(t *testing.T) string {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}

	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }))
	t.Cleanup(api.Close)
	return api.Listener.Addr().String()
}

func startUploadGateway(t *testing.T, program, api, routeFields string) server {
	policy := harness.WriteFile(t, "policy.yaml", "routes: {/: {"+routeFields+"}}")
	return startMeasured(t, program, harness.Settings{"GATEWAY_UPSTREAM": "http://" + api, "GATEWAY_POLICY_FILE": policy})
}

// startBufferingNginx starts nginx with its default buffer size, which fixture.StartNginx raises.
func startBufferingNginx(t *testing.T, api string) server {
	const location = `location / {
		client_max_body_size 0; client_body_buffer_size 16k;
		proxy_pass http://api; proxy_http_version 1.1; proxy_set_header Connection "";
	}`
	return measured(fixture.StartNginx(t, location, "upstream api { server "+api+"; keepalive 64; }"))
}

func putScript(size int) string {
	return fmt.Sprintf(`wrk.method = "PUT"; wrk.body = string.rep("x", %d)`, size)
}

var uploadClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}

// put uploads size bytes from body, and reports whether that succeeded. If not, it also fails the test.
func put(t *testing.T, s server, body io.Reader, size int) bool {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "http://"+s.address, body)
	if err != nil {
		t.Error(err)
		return false
	}
	request.ContentLength = int64(size)

	response, err := uploadClient.Do(request)
	if err != nil {
		t.Errorf("uploading %d bytes: %v", size, err)
		return false
	}
	defer response.Body.Close() //nolint:errcheck // only the status matters

	if response.StatusCode != http.StatusOK {
		t.Errorf("uploading %d bytes: got status %d, want 200", size, response.StatusCode)
	}
	return response.StatusCode == http.StatusOK
}
