package connections

// scenario describes an outage and its expected result. The outage begins when the work does. Times are in seconds from
// the start of the lease.
//
// With the default TTL, a client renews at about second 10, and that request times out at 20. The lease ends at 29, but
// `gateway run` stops its command earlier, at 24.
type scenario struct {
	name   string
	states []state

	lostBy clients // clients expected to lose the lock; all others must keep and then release it
	except clients // clients that skip the scenario

	ttl         int  // 30 by default
	work        int  // work duration; by default, long enough for an unrenewed lease to expire
	beforeStart bool // times are measured from process start, so the outage also affects the acquire
	withoutTLS  bool
	viaProxy    bool   // the client uses a forward proxy
	variant     string // special worker behavior; see testdata

	lock string // random by default
	wait int    // seconds that the worker waits for the lock; 10 by default
}

// state is one phase of a scenario, which lasts until the next begins. In the zero state, the name resolves to balancer
// A and both balancers work.
type state struct {
	from int
	name record
	a, b behavior
}

var scenarios = []scenario{
	{name: "calm", states: []state{{}}},
	{name: "down-for-good", states: []state{{a: refuses}}, lostBy: everyClient},

	// DNS works, but the gateway has an outage.
	{name: "restart", states: []state{{a: refuses}, {from: 17}}},
	{name: "503", states: []state{{a: returns503}, {from: 17}}},
	{name: "frozen", states: []state{{a: freezes}, {from: 17}}},
	{name: "idle-closed", states: []state{{a: closesIdle}}},
	{name: "idle-closed-slow-handshake", states: []state{{a: closesIdle | slowHandshake}}},
	{name: "idle-forgotten", states: []state{{a: freezes | onlyOldConnections}}, ttl: 60},

	// The existing connection returns errors, and only a new connection works.
	{name: "moved-503", states: []state{{name: toB, a: returns503}}},
	{name: "moved-502-without-tls", states: []state{{name: toB, a: returns502}}, withoutTLS: true},
	{name: "moved-late-504", states: []state{{a: returns504}, {from: 15, name: toB, a: returns504}}},
	{name: "moved-503-slow-handshake", states: []state{{name: toB, a: returns503, b: slowHandshake}}},
	{name: "moved-503-and-back", states: []state{{name: toB, a: returns503}, {from: 17, b: returns503}}, work: 46},
	{name: "moved-503-then-unknown", states: []state{{name: toB, a: returns503}, {from: 17, name: unknown, a: returns503}}, work: 46},
	{name: "moved-503-http2", states: []state{{name: toB, a: returns503}}, variant: "http2", except: everyClient &^ golang},
	{name: "moved-503-proxy", states: []state{{name: toB, a: returns503}}, viaProxy: true},
	{name: "moved-503-proxy-without-tls", states: []state{{name: toB, a: returns503}}, viaProxy: true, withoutTLS: true},
	{name: "store-lost-behind-tcp-balancer", states: []state{{a: lacksStore | onlyOldConnections}}, ttl: 60},

	// The existing connection recovers, but new connections don't work. Python always opens a new connection.
	{name: "503-unknown", states: []state{{name: unknown, a: returns503}, {from: 17, name: unknown}}},
	{name: "503-unknown-proxy", states: []state{{name: unknown, a: returns503}, {from: 17, name: unknown}}, viaProxy: true},
	{name: "503-lookup-hangs", states: []state{{name: hangs, a: returns503}, {from: 17, name: hangs}}},
	{name: "503-new-refused", states: []state{{a: returns503 | refusesNew}, {from: 17, a: refusesNew}}, lostBy: python},
	{name: "503-new-dropped", states: []state{{a: returns503 | dropsNew}, {from: 17, a: dropsNew}}, lostBy: python},
	{name: "503-new-dropped-then-exit", states: []state{{a: returns503 | dropsNew}, {from: 12, a: dropsNew}}, work: 15, except: python},
	{
		name: "503-new-dropped-then-exit-proxy", work: 15, viaProxy: true,
		states: []state{{a: returns503 | dropsNew}, {from: 12, a: dropsNew}},
	},
	{
		name: "503-slow-handshake", ttl: 15, work: 16, except: python | gatewayRun, // a handshake outlasts a renewal's timeout
		states: []state{{a: returns503 | slowHandshake}, {from: 8, a: slowHandshake}},
	},
	{
		name: "503-moved-to-stranger", lostBy: python,
		states: []state{{name: toB, a: returns503, b: isWrongServer}, {from: 17, name: toB, b: isWrongServer}},
	},

	// DNS fails. Only Python caches an address.
	{name: "unknown", states: []state{{name: unknown}}},
	{name: "lookup-hangs", states: []state{{name: hangs}}, work: 46},
	{name: "unknown-slow-handshake", states: []state{{name: unknown, a: slowHandshake}}},
	{name: "unknown-idle-closed", states: []state{{name: unknown, a: closesIdle}}, lostBy: everyClient &^ python},
	{name: "unknown-during-restart", states: []state{{name: unknown, a: refuses}, {from: 17, name: toB, a: refuses}}},
	{
		name: "unknown-until-24-old-silent", except: gatewayRun,
		states: []state{{name: unknown, a: isSilent}, {from: 24, name: toB, a: isSilent}},
	},

	// The old address no longer works, and the lookup returns the new one only after the renewal has timed out.
	{name: "late-lookup-old-silent", states: []state{{name: lateToB, a: isSilent}}, except: everyClient &^ python},
	{name: "late-lookup-old-frozen", states: []state{{name: lateToB, a: freezes}}, except: everyClient &^ python},
	{name: "late-lookup-old-stranger", states: []state{{name: lateToB, a: isWrongServer}}, except: everyClient &^ python},

	// One address doesn't respond.
	{name: "moved-old-silent", states: []state{{name: toB, a: isSilent}}, ttl: 60},
	{name: "first-address-silent", states: []state{{name: toBoth, a: isSilent, b: closesIdle}}, ttl: 15, beforeStart: true},
	{
		name: "last-address-silent-during-restart", except: everyClient &^ node,
		states: []state{{name: toBoth, a: refuses, b: isSilent}, {from: 23, name: toBoth, b: isSilent}},
	},
	{
		name: "no-ipv6-moved-old-silent", variant: "no-ipv6", except: everyClient &^ node,
		states: []state{{a: closesIdle | dropsNew}, {from: 23, name: toB, a: dropsNew}},
	},

	// Faults during an acquire that waits up to 10 seconds.
	{name: "acquire-no-ipv6-slow-connect", states: []state{{}}, variant: "no-ipv6 slow-connect", work: 1, except: everyClient &^ node},
	{
		name: "acquire-kept-frozen", variant: "kept", work: 1, except: everyClient &^ node,
		states: []state{{a: freezes | onlyOldConnections}},
	},
	{
		name: "acquire-kept-paused-unknown", variant: "kept", work: 1, except: everyClient &^ node,
		states: []state{{name: unknown, a: freezes}, {from: 7, name: unknown}},
	},
}
