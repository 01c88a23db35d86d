// Gives gateway.localhost two addresses: one for IPv4, and then one for IPv6, where no test listens.
// The thread stands still while it connects to the first, so Node sees the connection only after 300 ms, as from far away.

const dns = require('node:dns')

const { lookup } = dns

dns.lookup = (host, options, callback) => {
  if (host !== 'gateway.localhost') return lookup(host, options, callback)

  setImmediate(() => {
    callback(null, [{ address: '127.0.0.1', family: 4 }, { address: '::1', family: 6 }])
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
  })
}
