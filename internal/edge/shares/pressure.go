package shares

// Pressure says how many of the listener's places are busy, and so what a further request may do. It's what lets a holder
// renew its lease, whatever the API does.
//
// Each kind of waiting request has a limit, but those add up to more than the listener. So a request asks for the pressure
// before it begins anything that may last. It counts itself, so that requests which arrive together can't pass a threshold
// unnoticed.
type Pressure int

// Each level includes the restrictions of those before it.
const (
	Relaxed Pressure = iota

	// Crowded means that over three quarters are busy. No further request may wait for an upstream's slot.
	Crowded

	// Scarce means that over seven eighths are busy. An upstream that has most of the forwarded requests gets no further
	// one if there are other upstreams. Otherwise one that hangs could take all that is left, with its free slots.
	Scarce

	// Reserved means that only the last sixteenth is left. Nothing is forwarded, and only renewals and releases may wait.
	Reserved
)

// PressureAt returns the pressure when used of size places are taken.
func PressureAt(used, size int) Pressure {
	switch free := size - used; {
	case 4*free >= size:
		return Relaxed
	case 8*free >= size:
		return Crowded
	case 16*free >= size:
		return Scarce
	}
	return Reserved
}

// HasMost reports whether an upstream is the one that [Scarce] stops, because it has over half of all that are in use.
func HasMost(own, all int) bool { return 2*own > all }
