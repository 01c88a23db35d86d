// Package customers manages a gateway's customers, their keys and their bills. A customer is a project, identified by
// its UUID.
//
// An app that embeds the gateway gets its client from Gateway.Customers, and needs no key. Other programs call [New].
//
//	project, err := c.Add(ctx, id, customers.Plan("free"))
//	key, err := c.IssueKey(ctx, id, customers.KeyOptions{Label: "first"})
//	quota, err := c.Quota(ctx, id)
//	bill, err := c.Bill(ctx, 2026, time.December)
//
// The client can change any customer, so take the UUID from your own session, never from a form or a URL. Error texts
// and audit events name plans and hosts, so don't show them to customers.
//
// Every call sees all earlier changes, whichever gateway made them, and an issued key works immediately. Revocations
// and plan changes take a second to reach other gateways. Calls read the database and count toward no quota.
//
// [Client.Quota], [Client.Bill] and [Client.Requests] also cover the projects in the policy file, and in an app they
// work without a registry. The other calls need a registry, and refuse those projects with [ErrConflict].
package customers
