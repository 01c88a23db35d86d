// FakeGateway is an in-memory lock server that follows the gateway's rules. Its fetch responds immediately.
export class FakeGateway {
  requests = [] // methods of the requests received so far
  #locks = new Map()
  #lastToken = 0

  fetch = async (url, { method, headers, body, signal }) => {
    signal?.throwIfAborted()
    this.requests.push(method)
    const name = new URL(url).pathname.split('/')[2]
    const owner = headers['X-Volcano-Lock-Token']
    const now = performance.now()
    const lock = this.#locks.get(name) ?? { ends: -Infinity }
    const isTaken = now < lock.ends + 1000
    const isOwn = isTaken && lock.owner === owner

    if (method === 'DELETE') {
      if (isTaken && !isOwn) return reply(409, { code: 'lock_ownership_lost' })
      this.#locks.delete(name)
      return reply(204)
    }
    if (method === 'POST' && isTaken && !isOwn) return reply(409, { code: 'lock_held', holder: lock.holder }, { 'Retry-After': '1' })
    if (method === 'POST' && !isTaken) Object.assign(lock, { owner, holder: headers['X-Volcano-Lock-Holder'], token: ++this.#lastToken })
    else if (!isOwn || now >= lock.ends - 1000) return reply(409, { code: 'lock_ownership_lost' })
    lock.ends = now + JSON.parse(body).ttl_seconds * 1000
    this.#locks.set(name, lock)
    return reply(200, { fencing_token: lock.token })
  }

  isHeld(name) {
    return performance.now() < this.#locks.get(name)?.ends + 1000
  }

  // takeAway force-frees a lock, as an operator would.
  takeAway(name) {
    this.#locks.delete(name)
  }
}

export function reply(status, body, headers) {
  return new Response(body && JSON.stringify(body), { status, headers })
}
