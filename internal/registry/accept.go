package registry

import (
	"context"
	"fmt"

	"github.com/google/uuid"
)

// An accepted loss is stored as the revocation of a signed key of this project, because 0.6.0 can read that. The key's
// id names the receipt.
var acceptProject = uuid.Max

const acceptPrefix = "lost-change-"

func acceptedID(r Receipt) string { return fmt.Sprintf("%s%d-%s", acceptPrefix, r.Number, r.Stamp) }

func (s *state) hasAccepted(r Receipt) bool {
	p := s.projects[acceptProject]
	return p != nil && p.key(acceptedID(r)) != nil
}

// Accept records that the changes which this gateway finds missing are lost for good, and returns their receipts. That
// ends the problem at all gateways that read the same registry. If nothing is missing, it changes nothing.
//
// It needs [Registry.KeepReceipts].
func (r *Registry) Accept(ctx context.Context, author Author) (accepted []Receipt, err error) {
	// A restore that has only just ended has to be noticed first, and the other gateways' receipts have to be current.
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
