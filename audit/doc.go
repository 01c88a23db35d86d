// Package audit describes what a gateway records about requests, for programs that read its audit
// log, and for authors of stores. To read the log, decode each line into an [Event] with
// encoding/json.
//
// An [Event] is one line of the audit log, which is the complete record. A [History] is a searchable copy
// of limited age and size, shared by all gateways. A lock store offers one by implementing [Keeper].
//
// Events never contain a credential, a lock token or a query string. They do contain text that clients
// chose, so escape it before you show it.
package audit
