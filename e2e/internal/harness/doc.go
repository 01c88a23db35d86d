// Package harness builds the gateway, runs it as a process, sends it requests, and reads its logs. A complete suite
// with one test looks like this:
//
//	func TestMain(m *testing.M) { harness.Suite{}.Run(m) }
//
//	func TestLease_SurvivesAKill(t *testing.T) {
//		t.Parallel()
//		g := harness.Start(t, harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()})
//		c := g.Client(t, uuid.New())
//		lease := c.Acquire("report", uuid.New(), 600).Granted(http.StatusCreated)
//
//		g.Kill()
//		g.Run()
//
//		c.Read("report").Shows(lease)
//		refused := c.Acquire("report", uuid.New(), 600).Want(http.StatusConflict, "lock_held")
//		refused.AuditLine(t).WantFields(t, harness.Record{"operation": "acquire"})
//	}
//
// A [Gateway] provides a [Client], which sends a [Request] and returns a [Response]. [Call] runs the binary's other
// subcommands. Suites that manage gateways themselves, like the fault suite, use the lower-level [Command] and
// [Process].
//
// # What every test checks
//
// When a Gateway stops, either explicitly or at the end of its test, the harness checks its exit code and logs. The
// logs must not contain a data race, panic, credential or lock token, and every lock request that got a response must
// have an audit line. [Response.Want] checks the request ID and the error format.
//
// # Conventions
//
// Helpers fail the test instead of returning an error, so call them from the test's goroutine. Other goroutines should
// use [Client.Send], [Response.Check] and [Dial]. Helpers with a Want prefix assert a condition, and those with an
// Until prefix wait for one.
//
// Feature-specific helpers don't belong here. Keep them in their suite, or in package fixture if several suites need
// them. `make test` compiles this package, so it must not import large libraries.
package harness
