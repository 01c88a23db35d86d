// Package gateway serves locks over HTTP and guards the routes of an API, inside your own Fiber app:
//
//	g, err := gateway.New(gateway.Config{Store: boltstore.At("locks.db"), Secret: secret})
//	if err != nil {
//		return err
//	}
//	defer g.Close()
//	app.Use(g.Handler())                // the lock endpoints
//	app.Get("/hello", g.Guard(), hello) // credential, quota, fence and audit for your own routes
//
// You choose the store, so your program links only that one: boltstore for one process, redisstore or pgstore for
// several. Nothing is global, so one process can have several gateways.
//
// Your app keeps its connections, with their limits, timeouts and TLS. To leave those to the gateway, and to
// forward requests to another server, use [Gateway.Serve], as the gateway command does. Your own code can then run on
// those requests, in [Config.FindCredential] and [Config.Filters]. To get the whole program with such hooks, use
// [github.com/project-locks/gateway/cmd/gateway/command.Main].
//
// Workers hold locks with the module clients/go. Package gatewaytest starts a gateway for their tests.
package gateway
