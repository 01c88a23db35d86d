// Package harness builds the gateway, runs it as a process, sends it requests, and reads its logs. A whole suite with one
// test looks like this:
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
// A [Gateway] gives out a [Client], which sends a [Request] and returns a [Response]. [Call] runs the program's other
// commands. Suites that manage gateways themselves, like the fault suite, use the layer below: [Command] and [Process].
//
// # What every test checks
//
// When a Gateway stops, at the latest when its test ends, the harness checks its exit code and its logs. They must have
// no data race, panic, credential or lock token, and an audit line for each lock request that got a response.
// [Response.Want] checks the request id and the format of errors.
//
// # Conventions
//
// Helpers fail the test instead of returning an error, so call them from the test's goroutine. Other goroutines use
// [Client.Send], [Response.Check] and [Dial]. A name with Want checks something, and one with Until waits for it.
//
// Helpers for a single feature don't belong here. Keep them in their suite, or in package fixture if several suites need them.
// make test compiles this package, so it must not import large libraries.
package harness
