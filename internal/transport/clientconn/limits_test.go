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

func TestPublicAdvice_NamesTheLimitThatApplies(t *testing.T) {
	small := &Memory{Limit: 256 << 20, PerConnection: 128 << 10}
	large := &Memory{Limit: 2 << 30, PerConnection: 128 << 10}

	for _, c := range []struct {
		files  descriptors
		memory *Memory
		want   string
	}{
		{files: 1024, want: "raise the limit on open files (now 1024)"},
		{files: 1024, memory: small, want: "raise the limit on open files (now 1024)"},
		{files: 4096, memory: small, want: "raise the memory limit (now 256 MiB) and raise the limit on open files (now 4096)"},
		{files: 65536, memory: small, want: "raise the memory limit (now 256 MiB)"},
		{files: 65536, memory: large, want: "add a gateway"},
		{files: 65536, want: "add a gateway"},
	} {
		if got := publicAdvice(c.files, c.memory); got != c.want {
			t.Errorf("%d open files and the memory %+v: got %q, want %q", c.files, c.memory, got, c.want)
		}
	}
}
