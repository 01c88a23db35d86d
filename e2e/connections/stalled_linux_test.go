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
	// stalledOpenFiles is the gateway's ulimit -n in these scenes. With hungOpenFiles, the descriptors for upstreams would run out
	// while most of the listener is still free.
	stalledOpenFiles    = 2048
	stalledListenerSize = stalledOpenFiles / 2

	stalledRequests = stalledListenerSize * 3 / 2 // number of requests that come fast
	leastStalled    = stalledListenerSize * 2 / 3 // a little less than forwarded requests may have of one address's share

	stalledTime = clientconn.DefaultSendTimeout + 5*time.Second
)

// stalledScenes have GATEWAY_SEND_TIMEOUT=10m, and more customers who stop reading than the listener can hold.
var stalledScenes = []hungScene{
	{protocol: plainHTTP1},
	{protocol: secureHTTP1, sharesAddress: true},
	{protocol: secureHTTP2, sharesAddress: true},
}

// playStalled plays the matching scenes, and returns their number. They run one after another, because each fills hundreds of
// MB of the system's buffers.
func playStalled(t *testing.T, selected *regexp.Regexp, programs func() []program) (played int) {
	for _, s := range stalledScenes {
		s.kind = stalledRead
		s.slots = "100000"
		s.upstreams = 1

		if name := fmt.Sprint("stalled-readers-", s.protocol); selected.MatchString("connections/" + name + "/") {
			played++
			all := programs()
			t.Run(name, func(t *testing.T) { s.playStalled(t, all) })
		}
	}
	return played
}

func (s hungScene) playStalled(t *testing.T, programs []program) {
	n := newNetwork(t, scene{withoutTLS: s.protocol == plainHTTP1}, "http://"+addressA)
	d := s.deploy(t, gatewayOf(programs), n, startHungAPI(t), stalledOpenFiles)
	workers := d.hold(programs, s.work(), n)
	renewImpatiently := d.holdImpatiently()

	resumeDownload := (&customers{t: t, scene: s, to: d}).pauseDownload()
	end := time.Now().Add(stalledTime)

	// Refused customers keep their connections, which fill what the stalled ones have to leave of the listener.
	c := startCustomers(t, s, d, stalledRequests)
	c.untilSent(stalledRequests)

	newcomer := programs[0].start(t, s.work(), n, d.key)
	renewImpatiently(time.Now())
	time.Sleep(time.Until(end))

	t.Logf("%d readers are stalled and %d were refused, with a listener for %d connections", c.stalled.Load(), c.refused.Load(), stalledListenerSize)
	if got := c.stalled.Load(); got < leastStalled {
		t.Errorf("%d readers are stalled, want at least %d", got, leastStalled)
	}
	c.wantRefusals()

	d.wantKept(workers)
	newcomer.await("holding")
	d.wantSpareDescriptors()
	resumeDownload()
}

// pauseDownload begins a download. The function that it returns checks that the rest can still be read.
func (c *customers) pauseDownload() (resume func()) {
	request, _ := http.NewRequestWithContext(c.t.Context(), http.MethodGet, c.to.url+"/hung?large", nil) // the URL is valid
	response, err := c.newTransport(0, c.scene.protocol == secureHTTP2).RoundTrip(request)
	must(c.t, err)

	return func() {
		if n, err := io.CopyN(io.Discard, response.Body, int64(len(largeBody))); err != nil {
			c.t.Errorf("after a pause of %v, a download got %d bytes and %v, want %d bytes", stalledTime, n, err, len(largeBody))
		}
	}
}
