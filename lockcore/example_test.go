package lockcore_test

import (
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
)

// A worker stalls. Another takes over after the grace period, and the first can't renew.
func ExampleStep() {
	var state lockcore.State
	send := func(second int64, op lockcore.Op, owner uuid.UUID) {
		command := lockcore.Command{Op: op, Owner: owner, TTL: 30 * time.Second}
		var result lockcore.Result
		state, result = lockcore.Step(state, command, time.Unix(second, 0))
		fmt.Printf("%ds %s: %s\n", second, op, result.Verdict)
	}

	a, b := uuid.New(), uuid.New()
	send(0, lockcore.Acquire, a)
	send(30, lockcore.Acquire, b)
	send(31, lockcore.Acquire, b)
	send(32, lockcore.Renew, a)
	// Output:
	// 0s acquire: granted
	// 30s acquire: lock_held
	// 31s acquire: taken_over
	// 32s renew: lock_ownership_lost
}
