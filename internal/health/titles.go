package health

// The titles of the problems that the console tells apart. A title is all that another gateway reports about the kind of
// a problem, so a released one must not be reworded.
const (
	StoreUnavailable   = "the store is unavailable, so lock requests get 503"
	StoreFull          = "the store was too full to write a lock"
	LeasesNotPutBack   = "leases can't be put back into Redis, so their locks can get a second owner"
	ReleasesNotPutBack = "releases can't be put back into Redis, so lock requests fail"

	RegistryNeverRead    = "the registry hasn't been read since the start, so its customers get 503"
	RegistryUnread       = "the registry can't be read, so its changes don't take effect"
	RegistryUnwritten    = "the registry can't be written, so sign-ups and revocations get 503"
	RegistryLacksChanges = "the registry lacks confirmed changes, so revoked keys may work"

	UsageUnwritten   = "usage can't be written"
	HistoryUnwritten = "the audit history can't be written"

	RouteFailing     = "most requests of a route fail"
	CustomersRefused = "most customers are refused"
)

// KeysOf begins the title of a problem with a key set. The name of its source follows.
const KeysOf = "the keys of "

// GatewayResponded stands before the status in the details of RouteFailing, if the response wasn't the API's.
const GatewayResponded = "the gateway responded with "
