// Package connections tests that clients keep their locks through DNS and connection failures. The conformance suite
// can't cover this because it runs on virtual time without sockets.
//
// A scenario is a timeline of how the gateway's DNS name and two load balancers behave. Each client runs it in a
// separate process, with its own name server and balancers on loopback. All balancers lead to one real gateway, which
// the test uses to see whether the client kept its lock.
//
// The scenarios in deployed_linux_test.go instead run full Redis-backed gateways behind the manual's haproxy
// configuration. In some, one of several gateways loses its connection to the store. In others, a lone gateway
// restarts.
//
// In listed_linux_test.go, the clients list two gateways and there is no balancer. The first gateway fails in one of
// five ways, on Redis and on PostgreSQL:
//
//	make faults ONLY=connections/listed
//
// The scenarios in hung_linux_test.go are randomly generated. The gateway has few file descriptors, and customers keep
// sending requests to an upstream that hangs. Every holder must keep its lock, a new worker must be able to acquire
// one, and a healthy upstream must stay available. Half of the scenarios start by opening more subscriptions than the
// gateway can hold, which must not crowd out ordinary requests. To run these scenarios:
//
//	make faults ONLY=connections/hung-api
//
// In stalled_linux_test.go, the gateway has more file descriptors and GATEWAY_SEND_TIMEOUT is ten minutes. Customers
// open more connections than the listener can hold and then stop reading. To run these scenarios:
//
//	make faults ONLY=connections/stalled-readers
//
// Fixing one scenario has often broken another, so run them all after changing how a client handles connections:
//
//	make faults ONLY=connections
//
// If the last release reliably keeps its lock in a scenario, the next release must too. To run a new scenario with the
// last release's clients, gateways and haproxy configuration:
//
//	go test -v -scenarios connections/SCENARIO -clients /path/to/its/checkout
//
// The tests require Linux for its loopback addresses and socket filters.
package connections
