package history

import (
	"context"
	"fmt"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// UsageSizer is a Storage that keeps usage data on a server with limited memory.
type UsageSizer interface {
	// UsageSize returns the zero value if the server has no limit, or hides it.
	UsageSize(ctx context.Context) (UsageSize, error)
}

// UsageSize describes how much Redis memory the usage data takes. All sizes are in bytes.
type UsageSize struct {
	Bytes int64 // total size of hourly, daily and monthly usage
	Limit int64 // the server's maxmemory
	Used  int64 // memory in use; can exceed Limit if that was lowered
	Spare int64 // space left for the history; may be negative

	MayLoseDays bool // true if the server is nearly full and usage is large enough that daily data may be evicted
}

// UsageSizeOf returns the size of the usage data stored alongside a history, or the zero value if its Storage isn't
// a UsageSizer.
func UsageSizeOf(ctx context.Context, of audit.History) (UsageSize, error) {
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

// CausesShortage reports whether the server is low on space and usage data is a major cause.
func (s UsageSize) CausesShortage() bool { return s.IsSignificant() && s.Spare < smallestSize }

// String returns a sentence for operators.
func (s UsageSize) String() string {
	return fmt.Sprintf("Usage takes about %s of Redis's %s.", humanize.BinarySize(s.Bytes), humanize.BinarySize(s.Limit))
}
