package clientconn

import "testing"

func TestDescriptors_UpstreamsLeaveEnoughForEverythingElse(t *testing.T) {
	const storesAndLogs = 32
	for all := descriptors(128); all <= 1<<20; all += all / 4 {
		listeners := all.public() + maxClosing(all.public()) + all.admin()
		for hasRedirects, listeners := range map[bool]int{false: listeners, true: listeners + all.redirect()} {
			if left := int(all) - listeners - all.upstreams(hasRedirects); left < storesAndLogs {
				t.Errorf("of %d descriptors, full listeners and upstreams leave %d (redirects: %t), want at least %d",
					all, left, hasRedirects, storesAndLogs)
			}
		}
	}
}

func TestDescriptors_LimitsMatchTheManual(t *testing.T) {
	for all, want := range map[descriptors]int{1024: 352, 4096: 1696, 65536: 45984} {
		if got := all.upstreams(false); got != want {
			t.Errorf("with %d descriptors, upstreams get %d connections, want %d", all, got, want)
		}
	}
}
