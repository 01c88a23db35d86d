package store

import (
	"fmt"
	"time"
)

// ErrRecovering is an ErrNotApplied and an ErrIsolated: the store may have lost data, and the gateways
// are putting leases back. For these few seconds, only holders can renew and release.
var ErrRecovering = fmt.Errorf("%w: leases are being recovered (%w)", ErrNotApplied, ErrIsolated)

// Recoverer is a Store that puts leases back after its server has lost data.
type Recoverer interface {
	// Recoveries returns what this gateway has done so far. It doesn't ask the server.
	Recoveries() Recoveries
}

// Recoveries says what one gateway has done about losses of data since it started.
type Recoveries struct {
	Count      uint64   // number of recoveries
	Restored   uint64   // leases that were put back, in all recoveries
	Conflicts  uint64   // sum of Recovery.Conflicts over all recoveries
	Last       Recovery // the latest recovery; zero if Count is 0
	Remembered int      // leases and releases in the gateway's memory
	Forgotten  uint64   // leases that were dropped before their end, because that memory was full
	Failure    string   // the error that keeps leases or releases from being put back right now, or ""

	// OnlyReleasesFail says that Failure concerns only releases. No lease is missing, so no lock can get a second owner.
	OnlyReleasesFail bool

	// LastConflict is when the gateway last found a conflict, in any recovery. It's zero if Conflicts is 0.
	LastConflict time.Time
}

// Recovery is one gateway's part in a recovery.
type Recovery struct {
	At        time.Time // when the gateway noticed the loss
	Cause     string    // kind of loss, such as "restart or failover"
	Restored  uint64    // leases that the gateway put back
	Conflicts uint64    // leases whose lock had been granted again, so that it may have had two owners
}
