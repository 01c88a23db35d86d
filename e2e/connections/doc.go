// Package connections tests that clients keep their locks through DNS and connection failures. The conformance suite
// can't cover this because it runs on virtual time without sockets.
//
// A scenario (see the scene type) is a timeline of how the gateway's DNS name and two load balancers behave. Each
// client runs it in a separate process, with its own name server and balancers on loopback. All balancers lead to one
// real gateway, which shows whether the lock was kept.
//
// The scenarios in deployed_linux_test.go instead run full Redis-backed gateways behind the manual's haproxy
// configuration. Either one gateway loses its connection to the store, or the only gateway restarts.
//
// In hung_linux_test.go, the API hangs behind a gateway with few file descriptors while customers keep sending
// requests. These scenarios are randomly generated. Every holder must keep its lock, a new worker must be able to
// acquire one, and another upstream must stay available. Half of the scenarios start with too many subscribers, which
// must not crowd out ordinary requests:
//
//	make faults ONLY=connections/hung-api
//
// In stalled_linux_test.go, GATEWAY_SEND_TIMEOUT is ten minutes, and customers who stop reading use up the connections
// of a larger listener:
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
//	go test -v -scenes connections/SCENE -clients /path/to/its/checkout
//
// The tests require Linux for its loopback addresses and socket filters.
package connections
