// Package stamp lets a gateway and an app behind it count a request once between them, if they share their usage.
//
// The gateway sends a signed [Stamp] with the request, and the app skips what the stamp lists. Without a valid stamp,
// the app counts the request as usual. A stamp grants no access, and each process accepts it once.
//
// The app can respond with a signed [Ack], which tells the gateway what to leave out. Without a valid acknowledgment, the
// gateway bills the response as it would any API's. An acknowledgment is valid only for its stamp.
//
// A proxy between the two may change the URL, so a stamp is valid for any URL. It pays for a different URL only up to
// the price that the gateway has set; see [Stamp.PaysFor].
//
// # Format
//
// Both are sent as base64url. Numbers without a size are varints. A stamp has these fields:
//
//	sender     8 bytes, random for each process
//	sequence   counts the sender's stamps
//	time       Unix seconds
//	flags      1 byte
//	counts     for each limit, its 4-byte id and its count
//	seal       the cost in 4 bytes, and a 16-byte GMAC over the project, the fields so far, the request id and the method
//	signature  16 bytes of an HMAC-SHA256 over the project, the fields above, the request id, the method and the URL
//
// The seal proves that the stamp is genuine, and the signature shows whether the URL has changed. A zero byte follows
// every four of the seal's bytes. Gateways and apps of consecutive releases read each other's stamps, so a change to
// this format takes two releases: one that reads the new form, and one that sends it.
//
// An acknowledgment has 1 byte of flags, the credits, and 16 bytes of an HMAC-SHA256 over those and its stamp's sender and
// sequence.
package stamp
