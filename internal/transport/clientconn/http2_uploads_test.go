package clientconn

import (
	"net/netip"
	"testing"

	"github.com/project-locks/gateway/internal/transport/h2"
)

func TestUploadMemory_LimitsUploadsWithoutAReservation(t *testing.T) {
	const units = h2.Window / uploadUnit
	m := newUploadMemory(16 << 10)
	start := func() *h2.Stream {
		stream := new(h2.Stream)
		if !m.reserve(stream, uploadReservation{netip.MustParseAddr("192.0.2.1"), units}) {
			t.Fatalf("an upload was refused while %d others were running", len(m.unreserved))
		}
		m.run(stream)
		m.run(stream) // simulates an upstream retry
		return stream
	}
	wantReserved := func(when string, want int) {
		t.Helper()
		if m.Used != want*units {
			t.Errorf("%s, %d units are reserved, want enough for %d uploads", when, m.Used, want)
		}
	}

	var running []*h2.Stream
	for range 512 {
		running = append(running, start())
	}
	wantReserved("while 512 uploads run", 0)

	running = append(running, start())
	wantReserved("while one more runs", 1)

	m.forget(running[0])
	running = append(running[1:], start())
	wantReserved("after a new upload has replaced an early one", 1)

	for _, stream := range running {
		m.forget(stream)
	}
	if left := m.Used + len(m.Clients) + len(m.reserved) + len(m.unreserved); left != 0 {
		t.Errorf("after all uploads, the memory still has %d entries and units, want 0", left)
	}
}
