// Package audit defines what a gateway records about requests. It's intended for programs that read the audit log and
// for store authors. To read the log, decode each line into an [Event] with encoding/json.
//
// An [Event] is one line of the audit log, which is the complete record. A [History] is a searchable copy, limited by
// age and size and shared by all gateways. A lock store provides one by implementing [Keeper].
//
// Events never contain a credential, a lock token or a query string. They do contain client-supplied text, so escape it
// before displaying it.
package audit
