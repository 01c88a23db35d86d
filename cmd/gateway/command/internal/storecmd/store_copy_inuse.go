package storecmd

import (
	"context"
	"fmt"
	"io"

	"github.com/project-locks/gateway/internal/setup/inuse"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
)

// copyInUse copies the record of the settings in use, which are most likely to be forgotten during a move. The same
// record holds the revoked keys.
func copyInUse(ctx context.Context, from, to store.Store, progress io.Writer) error {
	source := backend.Of(from)
	target := backend.Of(to)

	names, err := source.InUse(ctx)
	if err != nil {
		return err
	}
	if len(names) == 0 {
		return nil
	}
	if err := target.AddInUse(ctx, names...); err != nil {
		return err
	}

	for _, part := range inuse.Recorded(names) {
		fmt.Fprintf(progress, "note: The %[1]ss on FROM have used %[2]s, so %[1]ss on TO must set it too.\n", part.Role, part.Setting())
	}
	return nil
}
