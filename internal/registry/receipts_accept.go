package registry

import (
	"context"
	"fmt"

	"github.com/google/uuid"
)

// acceptProject is a placeholder project that records which lost changes an operator has accepted. Each acceptance is
// stored as the revocation of a signed key, whose id identifies the lost change's receipt.
var acceptProject = uuid.Max

const acceptPrefix = "lost-change-"

func acceptedID(r Receipt) string { return fmt.Sprintf("%s%d-%s", acceptPrefix, r.Number, r.Stamp) }

func (s *state) hasAccepted(r Receipt) bool {
	p := s.projects[acceptProject]
	return p != nil && p.key(acceptedID(r)) != nil
}

// Accept marks the changes that this gateway found missing as permanently lost and returns their receipts. This clears
// the problem on every gateway that reads the same registry. It's a no-op if nothing is missing.
//
// [Registry.KeepReceipts] must have been called first.
func (r *Registry) Accept(ctx context.Context, author Author) (accepted []Receipt, err error) {
	// First detect any restore that just finished, and fetch the other gateways' latest receipts.
	if err := r.CatchUp(ctx); err != nil {
		return nil, notApplied(err)
	}
	if err := r.receiptKeeper.await(ctx, max(minWriteWait, r.config.Timeout)); err != nil {
		return nil, notApplied(err)
	}
	_, missing := r.receiptsInMemory()

	err = r.write(ctx, author, func(d *draft) error {
		for _, receipt := range missing {
			if !d.hasAccepted(receipt) {
				d.revoke(orSigned(nil, acceptProject, acceptedID(receipt)))
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return append([]Receipt{}, missing...), nil
}
