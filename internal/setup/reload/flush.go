package reload

import (
	"sync"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/storage/disk"
)

// flusher writes applied files to disk. Most tools don't sync the files they write, so a power cut could otherwise undo
// a revocation that is already in effect.
type flusher struct {
	running  sync.Mutex  // held during a flush
	isQueued atomic.Bool // true if a flush is waiting to start; it will cover the latest version
}

// start flushes the files in the background, so that a slow disk delays neither startup nor the next reload.
func (f *flusher) start(paths []string) {
	if f.isQueued.Swap(true) {
		return
	}

	go func() {
		f.running.Lock()
		defer f.running.Unlock()
		f.isQueued.Store(false)

		for _, path := range paths {
			disk.Flush(path)
		}
	}()
}
