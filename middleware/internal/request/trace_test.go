package request

import "testing"

func TestLockRoute(t *testing.T) {
	for path, want := range map[string]string{
		"/locks": "/locks", "/locks/job": "/locks/{key}", "/locks/job/lease": "/locks/{key}/lease", "/locks/nightly/job": "/locks/{key}/job",
	} {
		if got := lockRoute(path); got != want {
			t.Errorf("lockRoute(%q) = %s, want %s", path, got, want)
		}
	}
}
