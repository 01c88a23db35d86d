// Package connections tests that the clients keep their locks while names and connections fail. The conformance suite
// can't show that, because it has virtual time and no sockets.
//
// A scene says what the gateway's name and two load balancers do, from which second on. Each client plays it in a process
// of its own, with its own name server and balancers on loopback. Behind all balancers is one real gateway, which says
// whether the lock was kept.
//
// The scenes in deployed_linux_test.go have whole gateways on Redis instead, behind the haproxy of the manual. There, a
// gateway loses its link to the store, or the only one restarts.
//
// In the scenes of hung_linux_test.go, the API hangs behind a gateway with few file descriptors, and its customers keep
// sending requests. Those scenes are drawn. Each holder has to keep its lock, a new worker has to get one, and another upstream
// has to stay available. Half of the scenes begin with too many subscribers, next to whom plain requests have to be served:
//
//	make faults ONLY=connections/hung-api
//
// In those of stalled_linux_test.go, GATEWAY_SEND_TIMEOUT is ten minutes, and customers who stop reading fill a larger listener:
//
//	make faults ONLY=connections/stalled-readers
//
// A fix for one scene has often broken another, so run all of them after a change to a client's connections:
//
//	make faults ONLY=connections
//
// What the last release always keeps, the next one has to keep. To play a new scene with that release's clients, and
// with its gateways and its recipe for haproxy:
//
//	go test -v -scenes connections/SCENE -clients /path/to/its/checkout
//
// The tests need Linux, for its loopback addresses and its socket filters.
package connections
