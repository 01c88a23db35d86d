package backend

import "time"

// Recoverer is a Store that restores leases after its server loses data.
type Recoverer interface {
	// Recoveries returns this gateway's recovery statistics. It doesn't contact the database.
	Recoveries() Recoveries
}

// Recoveries summarizes a gateway's data loss recoveries since it started.
type Recoveries struct {
	Count      uint64   // number of recoveries
	Restored   uint64   // leases restored across all recoveries
	Conflicts  uint64   // sum of Recovery.Conflicts over all recoveries
	Last       Recovery // the latest recovery; zero if Count is 0
	Remembered int      // leases and releases in the gateway's memory
	Forgotten  uint64   // unexpired leases dropped from memory for lack of space
	Failure    string   // error currently preventing leases or releases from being restored, or ""

	// OnlyReleasesFail is true if the error in Failure only prevents lost releases from being replayed. In that case no
	// lease is missing from the store, so no lock can get a second owner.
	OnlyReleasesFail bool

	// LastConflict is when the gateway last found a conflict, in any recovery. It's zero if Conflicts is 0.
	LastConflict time.Time
}

// Recovery is one gateway's part in a recovery.
type Recovery struct {
	At        time.Time // when the gateway noticed the loss
	Cause     string    // kind of loss, such as "restart or failover"
	Restored  uint64    // leases that the gateway restored
	Conflicts uint64    // locks that were granted again before their lease was restored, and so may have had two owners
}
