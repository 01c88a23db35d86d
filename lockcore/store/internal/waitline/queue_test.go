package waitline

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// randomCommand returns a command for one lock from one of the given number of workers.
func randomCommand(random *rand.Rand, workers int) lockcore.Command {
	waiter := fmt.Sprintf("%016x", random.IntN(workers))
	c := lockcore.Command{Op: lockcore.Acquire, Key: "key", Owner: uuid.UUID([]byte(waiter)), Waiter: waiter, TTL: lockcore.MinTTL}
	poll := lockcore.Poll{Gateway: 1 + random.Uint32N(3), Others: workers, Long: random.IntN(2) == 0}

	switch random.IntN(8) {
	case 0:
		c.Op = lockcore.Read
		c.CountWaiters = true
	case 1:
		c.Op = lockcore.Release
	case 2: // the waiter leaves the queue
		c.Op = lockcore.Release
		c.Poll = poll
	case 3: // a repeat poll, which rejoins at the front if the waiter has lost its place
		c.Poll = poll
		c.Poll.Ticket = 1 + random.Int64N(1000)
		c.Poll.Left = 30 * time.Second
		c.Poll.Oldest = random.IntN(10) == 0
	default:
		c.Poll = poll
		c.Poll.Left = time.Duration(random.IntN(4)) * 10 * time.Second
	}
	return c
}

func TestQueue_BatchedResultsMatchUnbatchedServe(t *testing.T) {
	for _, workers := range []int{1, 5, 4 * maxPlaces} {
		random := rand.New(rand.NewPCG(1, 0))
		now := time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)
		records := Records{Leases: make([]lockcore.Lease, 1)}
		queue := NewQueue("")

		for i := range 2000 {
			if random.IntN(50) == 0 { // a new batch starts
				queue = NewQueue(records.Line)
			}
			var charge ratelimit.Charge
			if random.IntN(4) == 0 { // most of these commands are refused
				charge.Limit = 1
			}
			command := randomCommand(random, workers)
			now = now.Add(time.Second / time.Duration(workers))

			want := Serve(records, charge, command, now)
			got := queue.Serve(records, charge, command, now)
			got.Line, got.LineEnd = queue.Record()
			if want.LineEnd.IsZero() { // the queue still reports an earlier command's change
				want.LineEnd = got.LineEnd
			}
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("%d workers, command %d, %+v:\ngot  %#v\nwant %#v", workers, i, command, got, want)
			}
			records = want.Records
		}
	}
}
