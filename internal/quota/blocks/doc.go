// Package blocks implements batched request counting, so that most forwarded requests don't wait for the store.
//
// When a project is busy, the gateway asks the store to count a batch of future requests (a "block") along with the
// current one. It admits subsequent requests from that block and refills the block when it's half empty. Unused
// requests are returned to the store one second after the last refill, and on shutdown.
//
// Every admitted request is counted in the window in which it's admitted, so a project never exceeds its limit.
// However, one gateway may refuse a request while another still holds an unused block. A block is at most 0.1% of the
// limit. After a crash or a store failure, the unused part is lost for the rest of the minute.
//
// Unused blocks can cause early refusals for up to three seconds, and can skew X-RateLimit-Remaining by their size. The
// "when_store_unavailable: refuse" setting takes effect up to a second late, because the gateway uses up its block
// first.
//
// Lock requests, requests with a fencing token, and requests subject to any other limit in the store always go to the
// store. So do requests from projects that have little traffic or have nearly used up their quota. With a separate rate
// limit store, requests with a fencing token use blocks too.
//
// The package never compares the gateway's clock with the store's. It only measures elapsed time.
package blocks
