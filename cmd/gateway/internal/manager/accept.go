package manager

import (
	"context"
	"net/http"
	"time"
)

// Receipt identifies a change that the registry confirmed.
type Receipt struct {
	Number int64     `json:"number"`
	Time   time.Time `json:"time"`
}

// Accept acknowledges that the registry has lost changes it had confirmed. It returns the receipts of the lost changes, if any.
func (c *Client) Accept(ctx context.Context) ([]Receipt, error) {
	var response struct {
		Accepted []Receipt `json:"accepted"`
	}
	err := c.do(ctx, call{http.MethodPost, "/accept", nil, &response, func() bool { return response.Accepted != nil }})
	return response.Accepted, err
}
