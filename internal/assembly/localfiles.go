package assembly

import (
	"errors"
	"time"

	"github.com/project-locks/gateway/internal/storage/storeerr"
)

// Only one process can have a local store or registry open. A starting gateway waits for them, because the other
// process may be a command like "gateway check", or a gateway that is about to exit.
const (
	localFileWait       = 5 * time.Second // total time limit for all files
	localFileRetryDelay = 50 * time.Millisecond
)

// waitForFile calls open until it returns something other than storeerr.ErrInUse, or the gateway has waited long enough.
func (g *Gateway) waitForFile(name string, open func() error) error {
	err := open()
	if errors.Is(err, storeerr.ErrInUse) {
		g.log.Info("waiting for another process to close the " + name + " file")
	}

	for errors.Is(err, storeerr.ErrInUse) && time.Now().Before(g.fileWaitEnd()) {
		time.Sleep(localFileRetryDelay)
		err = open()
	}
	return err
}
