package connections

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/transport/clientconn"
)

const (
	// stalledOpenFiles is the gateway's ulimit -n in these scenarios. With hungOpenFiles, the gateway would run out of
	// descriptors for upstreams while the listener was still mostly empty.
	stalledOpenFiles    = 2048
	stalledListenerSize = stalledOpenFiles / 2

	stalledRequests = stalledListenerSize * 3 / 2 // size of the initial burst
	minStalled      = stalledListenerSize * 2 / 3 // just under the number of connections that one address may use for forwarded requests

	stalledTime = clientconn.DefaultSendTimeout + 5*time.Second
)

// stalledScenarios set GATEWAY_SEND_TIMEOUT=10m and have more stalled readers than the listener can hold.
var stalledScenarios = []hungScenario{
	{protocol: plainHTTP1},
	{protocol: secureHTTP1, sharesAddress: true},
	{protocol: secureHTTP2, sharesAddress: true},
}

// runStalled runs the matching scenarios and returns how many it ran. They run sequentially because each fills hundreds
// of MB of kernel buffers.
func runStalled(t *testing.T, selected *regexp.Regexp, programs func() []program) (ran int) {
	for _, s := range stalledScenarios {
		s.kind = stalledRead
		s.slots = "100000"
		s.upstreams = 1

		if name := fmt.Sprint("stalled-readers-", s.protocol); selected.MatchString("connections/" + name + "/") {
			ran++
			all := programs()
			t.Run(name, func(t *testing.T) { s.runStalled(t, all) })
		}
	}
	return ran
}

func (s hungScenario) runStalled(t *testing.T, programs []program) {
	n := newNetwork(t, scenario{withoutTLS: s.protocol == plainHTTP1}, "http://"+addressA)
	d := s.deploy(t, gatewayOf(programs), n, startHungAPI(t), stalledOpenFiles)
	workers := d.hold(programs, s.work(), n)
	renewWithoutRetries := d.holdWithoutRetries()

	resumeDownload := (&customers{t: t, scenario: s, to: d}).pauseDownload()
	end := time.Now().Add(stalledTime)

	// Refused customers keep their connections open, which fills the part of the listener that stalled readers can't use.
	c := startCustomers(t, s, d, stalledRequests)
	c.untilSent(stalledRequests)

	newcomer := programs[0].start(t, s.work(), n, d.key)
	renewWithoutRetries(time.Now())
	time.Sleep(time.Until(end))

	t.Logf("%d readers are stalled and %d were refused, with a listener for %d connections", c.stalled.Load(), c.refused.Load(), stalledListenerSize)
	if got := c.stalled.Load(); got < minStalled {
		t.Errorf("%d readers are stalled, want at least %d", got, minStalled)
	}
	c.wantRefusals()

	d.wantKept(workers)
	newcomer.await("holding")
	d.wantSpareDescriptors()
	resumeDownload()
}

// pauseDownload starts a download without reading the body. The returned function checks that the body can still be read.
func (c *customers) pauseDownload() (resume func()) {
	request, _ := http.NewRequestWithContext(c.t.Context(), http.MethodGet, c.to.url+"/hung?large", nil) // the URL is valid
	response, err := c.newTransport(0, c.scenario.protocol == secureHTTP2).RoundTrip(request)
	must(c.t, err)

	return func() {
		if n, err := io.CopyN(io.Discard, response.Body, int64(len(largeBody))); err != nil {
			c.t.Errorf("resuming a download after %v: got %d bytes and error %v, want %d bytes", stalledTime, n, err, len(largeBody))
		}
	}
}
