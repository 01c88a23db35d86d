package customers

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/google/uuid"
)

// Bill is the usage of all projects in a calendar month, in UTC.
type Bill struct {
	Month string     `json:"month"` // like 2026-11
	Lines []BillLine `json:"lines"`
	Gaps  []Gap      `json:"gaps"`
	Notes []string   `json:"notes,omitzero"` // human-readable warnings that aren't about missing usage
}

// BillLine is the usage of a project that had usage or a plan, including removed ones and those in the policy file.
type BillLine struct {
	Project uuid.UUID   `json:"project_id"`
	Name    string      `json:"project_name"`
	Plan    string      `json:"plan"`  // the plan at the end of the month
	Plans   []PlanStart `json:"plans"` // every plan that the project had in the month, oldest first

	Requests int64 `json:"requests"`
	Failed   int64 `json:"failed"`
	Credits  int64 `json:"credits"`

	RequestsPerMonth int64 `json:"requests_per_month"` // 0 if there is no limit
	CreditsPerMonth  int64 `json:"credits_per_month"`  // 0 if there is no limit
}

// PlanStart is the first day of the month on which a project had a plan. It doesn't show a return to a plan or a
// removal, so prorating needs [Client.Changes].
type PlanStart struct {
	Plan  string    `json:"plan"`
	Since time.Time `json:"since"` // midnight UTC
}

// Gap is a period whose usage may be missing. In a final bill, that is permanent, so record it with your invoices.
type Gap struct {
	Cause   string    `json:"cause"`   // such as "began" (counting hadn't begun) or "ended" (a crash); see docs/reference/registry-api.md
	Gateway string    `json:"gateway"` // empty unless the gap concerns one gateway
	From    time.Time `json:"from"`
	Until   time.Time `json:"until"`
}

// Bill returns a month's final bill. The error is [ErrUnavailable] as long as a retry could give a better one: until
// the month has ended, during an outage, and for up to an hour after a gateway crashed. Just after the month's end, it
// waits a few seconds for the other gateways' usage.
func (c *Client) Bill(ctx context.Context, year int, month time.Month) (Bill, error) {
	return c.bill(ctx, fmt.Sprintf("%04d-%02d", year, int(month)))
}

// BillSoFar returns the current month's bill. It doesn't wait for a gateway that has crashed, but lists a [Gap].
func (c *Client) BillSoFar(ctx context.Context) (Bill, error) { return c.bill(ctx, "this") }

func (c *Client) bill(ctx context.Context, month string) (Bill, error) {
	r := call{method: http.MethodGet, path: "/bill?month=" + month, isReport: true}
	return fetch(ctx, c, r, func(b *Bill) bool {
		isThatMonth := b.Month == month || (month == "this" && b.Month != "")
		return isThatMonth && b.Lines != nil
	})
}
