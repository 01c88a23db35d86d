package history

import (
	"context"
	"fmt"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// UsageSizer is a Storage that keeps usage in a limited memory.
type UsageSizer interface {
	// UsageSize returns the zero value if the server has no limit, or hides it.
	UsageSize(ctx context.Context) (UsageSize, error)
}

// UsageSize says how much of a Redis's memory the usage takes. All numbers are bytes.
type UsageSize struct {
	Bytes int64 // size of all hours, days and months
	Limit int64 // the server's maxmemory
	Used  int64 // memory in use, which can exceed a Limit that was lowered
	Spare int64 // space that is left for the history; may be negative

	MayLoseDays bool // true if the server is nearly full, and usage is large enough for its days to be evicted
}

// UsageSizeBeside returns the size of the usage beside a history, or the zero value if its Storage isn't a UsageSizer.
func UsageSizeBeside(ctx context.Context, of audit.History) (UsageSize, error) {
	if h, ok := of.(*History); ok {
		if sizer, ok := h.storage.(UsageSizer); ok {
			return sizer.UsageSize(ctx)
		}
	}
	return UsageSize{}, nil
}

// IsLarge reports whether usage takes at least half of the memory.
func (s UsageSize) IsLarge() bool { return s.Limit > 0 && s.Bytes >= max(s.Limit, s.Used)/2 }

// IsSignificant reports whether usage takes at least a quarter of the memory.
func (s UsageSize) IsSignificant() bool { return s.Limit > 0 && s.Bytes >= max(s.Limit, s.Used)/4 }

// CausesShortage reports whether the server is short of space, with usage as a main cause.
func (s UsageSize) CausesShortage() bool { return s.IsSignificant() && s.Spare < smallestSize }

// String returns a sentence for operators.
func (s UsageSize) String() string {
	return fmt.Sprintf("Usage takes about %s of Redis's %s.", humanize.BinarySize(s.Bytes), humanize.BinarySize(s.Limit))
}
