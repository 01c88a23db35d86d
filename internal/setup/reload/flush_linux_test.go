package reload

import (
	"testing"
	"testing/synctest"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestPowerCut_AppliedVersionIsOnDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := newFile(t, "first")
		f := follow(t, path)
		synctest.Wait()
		testkit.WantOnDisk(t, path)

		must(t, replace(path, "second"))
		f.Reload()
		synctest.Wait()
		testkit.WantOnDisk(t, path)
	})
}

func TestPowerCut_SlowFlushDoesNotDelayReloads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := newFile(t, "first")
		f := follow(t, path)
		synctest.Wait()

		f.flusher.running.Lock() // as if a flush were waiting for the disk
		for _, text := range []string{"second", "third"} {
			must(t, replace(path, text))
			f.Reload()
		}
		if got := f.Status().Reloads; got != 2 {
			t.Errorf("two changes during a flush: got %d reloads, want 2", got)
		}

		f.flusher.running.Unlock()
		synctest.Wait()
		testkit.WantOnDisk(t, path)
	})
}
