// Package blocks admits forwarded requests from memory, so that most of them don't wait for the store.
//
// When a project is busy, one of its requests also has a block of further requests counted ahead. The gateway admits
// the next requests from that block, and refills it when it's half empty. What is left goes back to the store a second
// after the last refill, and when the gateway stops.
//
// Every admitted request has been counted in its own window, so a project never gets more than its limit. It can get
// less while another gateway has a block, which is at most a thousandth of the limit. After a crash or a failure of the
// store, that block is lost for the rest of the minute.
//
// Unused blocks can get a project refused early for up to three seconds, and put X-RateLimit-Remaining off by their size.
// when_store_unavailable: refuse applies up to a second late, because the gateway first admits the rest of its block.
//
// Lock requests, fenced requests, and requests with any further limit that the store counts always go to the store. So
// do those of a quiet project, or of one whose quota is nearly used. At a rate limit store, fenced requests use blocks too.
//
// The package never compares the gateway's clock with the store's. It only measures how much time has passed.
package blocks
