package redistest

import (
	"net/netip"
	"testing"
)

func TestFreeAddr_ReservesItsPortsBeforeAServerListens(t *testing.T) {
	port := int(netip.MustParseAddrPort(FreeAddr(t)).Port())
	if reserve(t, port) || reserve(t, port+busOffset) {
		t.Errorf("port %d or its bus port could be reserved a second time", port)
	}
}
