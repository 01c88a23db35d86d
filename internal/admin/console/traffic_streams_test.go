package console

import (
	"net/http"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/records/fleet"
)

// endOf returns the end event for request e, as if the API ended its stream after 3 s.
func endOf(e audit.Event) audit.Event {
	e.Operation = audit.Stream
	e.Time = e.Time.Add(3 * time.Second)
	e.DurationMS = 0
	e.UpstreamMS = 0
	e.EndedBy = eventcode.ByAPI
	e.FirstByteMS = 1000
	e.TotalMS = 3000
	e.BytesSent = 500
	return e
}

const endText = "ended by the API after 3.0 s; first byte after 1.0 s, 500 B sent"

func TestTraffic_HasATableOfStreams(t *testing.T) {
	f := newTrafficFixture(t)
	chat := forwarded(shop, "POST /chat", 14)
	f.send(1, chat)
	f.send(1, endOf(chat))
	f.send(1, endOf(forwarded(blog, "GET /events", 14))) // its request arrived before the time range

	const page = "/traffic?project=shop"
	f.wantRows(page, "POST /chat 1 0 0 15 ms", "(total) 1 ", "POST /chat 1 1 0 0 1.0 s 3.0 s 3.0 s 100% 500 B events longest", "(total) 1 1 0 0")
	f.wantOrder(f.click(page, "longest"), "<dt>Duration", "<b>end of stream</b>", endText, "!retries")

	const onlyEnds = "/traffic?project=blog"
	f.wantRows(onlyEnds, "GET /events 1 1 0 0", "(total) 1 1 0 0")
	f.want(f.click(onlyEnds, "events"), http.StatusOK, endText, "--longer-than")
}

func TestProject_ListsAFailedStreamOnce(t *testing.T) {
	f := newFixture(t)
	failed := forwarded(f.project, "POST /chat", 14)
	failed.Status = http.StatusInternalServerError
	f.log(failed)
	f.log(endOf(failed))

	f.wantOrder(projectPath(f.project), "Latest errors", "the API responded with an error", "!"+endText)
}

func TestGateways_ShowOpenStreamsOnlyWhileReporting(t *testing.T) {
	f := newFixture(t)
	f.gateways = []fleet.Gateway{{Name: "a", OpenStreams: 3}, {Name: "b", OpenStreams: 50, Silent: true}}
	f.wantOrder("/status", "3 open streams", "!50 open")
}
