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

// Accept acknowledges the loss of any confirmed changes that are missing from the registry and returns their receipts.
func (c *Client) Accept(ctx context.Context) ([]Receipt, error) {
	var response struct {
		Accepted []Receipt `json:"accepted"`
	}
	err := c.do(ctx, call{http.MethodPost, "/accept", nil, &response, func() bool { return response.Accepted != nil }})
	return response.Accepted, err
}
