package storecmd

import (
	"context"
	"fmt"
	"io"

	"github.com/project-locks/gateway/internal/setup/inuse"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
)

// copyInUse copies the record of whether the gateways use a separate audit history or a registry. Those settings are
// most likely to be forgotten during a move. The same record holds the remembered revocations.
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

	all := inuse.Parts{Unset: []inuse.Part{inuse.History, inuse.Registry}}
	for _, part := range all.Missing(names) {
		fmt.Fprintf(progress, "note: Gateways on FROM have used %s, so gateways on TO must set it too.\n", part.Variable)
	}
	return nil
}
