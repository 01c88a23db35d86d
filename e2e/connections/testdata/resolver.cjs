// Sends all lookups to the test's name server. Two variants imitate what loopback can't do:
//
// - no-ipv6: the name also has an IPv6 address, to which there is no route.
// - slow-connect: each TCP handshake with a balancer takes three seconds.

const dns = require('node:dns')
const net = require('node:net')
const { constants } = require('node:os')
const { text } = require('node:stream/consumers')

const variants = process.env.VARIANT.split(' ')
const nameServer = { host: '127.0.0.1', port: Number(process.env.NAMES_PORT) }

dns.lookup = (host, options, callback) => {
  text(net.connect(nameServer)).then((line) => {
    if (!line) return callback(Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' }))

    const found = line.split(' ').map((address) => ({ address, family: 4 }))
    if (variants.includes('no-ipv6')) found.push({ address: '::1', family: 6 }) // glibc puts it last
    callback(null, found)
  }, callback)
}

if (variants.includes('no-ipv6')) {
  process.binding('tcp_wrap').TCP.prototype.connect6 = () => -constants.errno.ENETUNREACH
}

if (variants.includes('slow-connect')) {
  const { prototype } = process.binding('tcp_wrap').TCP
  const { connect } = prototype
  prototype.connect = function (request, address, port) {
    if (address === nameServer.host) return connect.call(this, request, address, port)
    setTimeout(() => connect.call(this, request, address, port), 3000).unref()
    return 0
  }
}
