// Package locks makes sure that work runs on only one machine at a time. It uses the locks of a
// Project Locks Gateway.
//
//	client := locks.New("https://api.example.com", os.Getenv("LOCKS_KEY"))
//
//	err := client.WithLock(ctx, "nightly-report", func(ctx context.Context, lease *locks.Lease) error {
//		return db.SaveReport(ctx, report, lease.FencingToken)
//	})
//
// [Client.WithLock] waits for the lock, runs the function, and releases the lock. If the work isn't
// a single function, use [Client.Acquire]. Workers get the lock in the order in which they asked for it.
// With [Slots], several can hold it at once.
//
// # Losing a lock
//
// If a machine dies, its locks have to become free. So the gateway grants a lock only for a limited
// time, the lease, and this package renews it while the work runs. Failed renewals are repeated
// until the lease ends.
//
// You lose the lock if no renewal succeeds in time, for example because the gateway is down or your
// machine was asleep. Then the context of the work ends, and the error matches [ErrLost]. The next
// worker can start two seconds later, so pass the context to everything that takes time, and stop
// when it ends. An operator can also free a lock. The work learns that at the next renewal, when
// another worker may have started already.
//
// # Late writes
//
// A write can still arrive after the lock is lost: it was on its way, or the machine fell asleep
// just before it. Only your database can refuse it. Each lease has a higher [Lease.FencingToken]
// than the one before, so store the token with the data before you read it, and write only if that
// token is still there:
//
//	UPDATE account SET last_token = $token WHERE id = $id AND last_token <= $token RETURNING balance;
//	UPDATE account SET balance = $balance WHERE id = $id AND last_token = $token;
//
// If a statement matches no row, a later lease has taken over. Commit before the work returns, while
// the lock is still held.
//
// # One at a time isn't once
//
// If three machines start the same job, it runs three times, one after the other. To run it once,
// use [Client.Every] or [Client.Once].
package locks
