package connections

// scene is an outage, and its result. It begins with the work. Its times are in seconds, and count from the start of the lease.
//
// With the default TTL, a client renews at about second 10, and that request times out at 20. Its lease ends at 29, but
// `gateway run` already stops its command at 24.
type scene struct {
	name   string
	states []state

	lostBy clients // these lose the lock; all others have to keep and release it
	except clients // these don't play the scene

	ttl         int  // 30 by default
	work        int  // by default, long enough for a lease without a renewal to end
	beforeStart bool // the times count from the start of the process, so the acquire is affected too
	withoutTLS  bool
	viaProxy    bool   // the client has a forward proxy
	variant     string // a special behavior of the worker: see testdata
}

// state lasts until the next one. In the zero state, the name leads to balancer A, and both balancers work.
type state struct {
	from int
	name record
	a, b behavior
}

var scenes = []scene{
	{name: "calm", states: []state{{}}},
	{name: "down-for-good", states: []state{{a: refuses}}, lostBy: everyClient},

	// The name works, and the gateway has an outage.
	{name: "restart", states: []state{{a: refuses}, {from: 17}}},
	{name: "503", states: []state{{a: gives503}, {from: 17}}},
	{name: "frozen", states: []state{{a: freezes}, {from: 17}}},
	{name: "idle-closed", states: []state{{a: closesIdle}}},
	{name: "idle-closed-slow-handshake", states: []state{{a: closesIdle | slowHandshake}}},
	{name: "idle-forgotten", states: []state{{a: freezes | onlyOldConnections}}, ttl: 60},

	// The open connection responds, but only a new one works.
	{name: "moved-503", states: []state{{name: toB, a: gives503}}},
	{name: "moved-502-without-tls", states: []state{{name: toB, a: gives502}}, withoutTLS: true},
	{name: "moved-late-504", states: []state{{a: gives504}, {from: 15, name: toB, a: gives504}}},
	{name: "moved-503-slow-handshake", states: []state{{name: toB, a: gives503, b: slowHandshake}}},
	{name: "moved-503-and-back", states: []state{{name: toB, a: gives503}, {from: 17, b: gives503}}, work: 46},
	{name: "moved-503-then-unknown", states: []state{{name: toB, a: gives503}, {from: 17, name: unknown, a: gives503}}, work: 46},
	{name: "moved-503-http2", states: []state{{name: toB, a: gives503}}, variant: "http2", except: everyClient &^ golang},
	{name: "moved-503-proxy", states: []state{{name: toB, a: gives503}}, viaProxy: true},
	{name: "moved-503-proxy-without-tls", states: []state{{name: toB, a: gives503}}, viaProxy: true, withoutTLS: true},
	{name: "store-lost-behind-tcp-balancer", states: []state{{a: lacksStore | onlyOldConnections}}, ttl: 60},

	// The open connection recovers, and a new one doesn't work. Python has only new ones.
	{name: "503-unknown", states: []state{{name: unknown, a: gives503}, {from: 17, name: unknown}}},
	{name: "503-unknown-proxy", states: []state{{name: unknown, a: gives503}, {from: 17, name: unknown}}, viaProxy: true},
	{name: "503-lookup-hangs", states: []state{{name: hangs, a: gives503}, {from: 17, name: hangs}}},
	{name: "503-new-refused", states: []state{{a: gives503 | refusesNew}, {from: 17, a: refusesNew}}, lostBy: python},
	{name: "503-new-dropped", states: []state{{a: gives503 | dropsNew}, {from: 17, a: dropsNew}}, lostBy: python},
	{name: "503-new-dropped-then-exit", states: []state{{a: gives503 | dropsNew}, {from: 12, a: dropsNew}}, work: 15, except: python},
	{
		name: "503-new-dropped-then-exit-proxy", work: 15, viaProxy: true,
		states: []state{{a: gives503 | dropsNew}, {from: 12, a: dropsNew}},
	},
	{
		name: "503-slow-handshake", ttl: 15, work: 16, except: python | gatewayRun, // a handshake outlasts a renewal's timeout
		states: []state{{a: gives503 | slowHandshake}, {from: 8, a: slowHandshake}},
	},
	{
		name: "503-moved-to-stranger", lostBy: python,
		states: []state{{name: toB, a: gives503, b: isStranger}, {from: 17, name: toB, b: isStranger}},
	},

	// The name fails. Only Python remembers an address.
	{name: "unknown", states: []state{{name: unknown}}},
	{name: "lookup-hangs", states: []state{{name: hangs}}, work: 46},
	{name: "unknown-slow-handshake", states: []state{{name: unknown, a: slowHandshake}}},
	{name: "unknown-idle-closed", states: []state{{name: unknown, a: closesIdle}}, lostBy: everyClient &^ python},
	{name: "unknown-during-restart", states: []state{{name: unknown, a: refuses}, {from: 17, name: toB, a: refuses}}},
	{
		name: "unknown-until-24-old-silent", except: gatewayRun,
		states: []state{{name: unknown, a: isSilent}, {from: 24, name: toB, a: isSilent}},
	},

	// The old address is of no use, and the new one arrives after the renewal's timeout.
	{name: "late-lookup-old-silent", states: []state{{name: lateToB, a: isSilent}}, except: everyClient &^ python},
	{name: "late-lookup-old-frozen", states: []state{{name: lateToB, a: freezes}}, except: everyClient &^ python},
	{name: "late-lookup-old-stranger", states: []state{{name: lateToB, a: isStranger}}, except: everyClient &^ python},

	// An address is silent.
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

	// Acquires, with a wait of 10 seconds.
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
