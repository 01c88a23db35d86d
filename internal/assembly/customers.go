package assembly

import (
	"context"
	"errors"
	"time"

	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/calls"
)

// Customers returns a client that calls the registry endpoints in memory.
func (g *Gateway) Customers() *customers.Client { return g.requests.Customers }

// registryRecords returns the functions with which the registry endpoints read bills, events and key uses.
func (g *Gateway) registryRecords() calls.Records {
	bills := billReader{source: g.usageSource(), reading: make(chan struct{}, 1)}
	return calls.Records{Bill: bills.read, Events: g.records.History.Find, LastUses: g.records.Keys.LastUses}
}

// maxBillWait is how long a request for a bill waits for others. With the read itself, that stays within a minute.
const maxBillWait = 10 * time.Second

var errOtherBills = errors.New("the gateway is still reading other bills")

// billReader reads one bill at a time, since each can take over 100 MB.
type billReader struct {
	source  usageapi.Source
	reading chan struct{}
}

func (b billReader) read(ctx context.Context, month string) (any, error) {
	select {
	case b.reading <- struct{}{}:
		defer func() { <-b.reading }()
	case <-time.After(maxBillWait):
		return nil, errOtherBills
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	bill, err := b.source.Bill(ctx, month)
	if errors.Is(err, usageapi.ErrInvalidMonth) || errors.Is(err, usage.ErrTooManyRows) {
		return nil, &registry.Refusal{Reason: registry.Invalid, Field: "month", Text: "The bill can't be read: " + err.Error() + "."}
	}
	return bill, err
}
