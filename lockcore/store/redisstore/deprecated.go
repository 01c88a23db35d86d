package redisstore

import (
	"log/slog"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store"
)

// ErrMayEvict means that the server evicts keys when its memory is full.
//
// Deprecated: Treat it like any other error from [Store.Ping].
var ErrMayEvict = errMayEvict

// Open returns a store without replica confirmation or recovery. It doesn't connect, so the server doesn't have to be
// up yet. timeout is how long callers of Decide wait. released is called whenever any gateway releases a lock that a
// request is waiting for.
//
// Deprecated: Use [At]. Without recovery, a lock can get a second owner when Redis loses data.
func Open(url string, mode Mode, timeout time.Duration, released func(project uuid.UUID, key string)) (*Store, error) {
	return open(Config{URL: url, Mode: mode, Recovery: NoRecovery}, store.Options{Timeout: timeout, Released: released, Logger: slog.Default()})
}
