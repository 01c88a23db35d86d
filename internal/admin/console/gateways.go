package console

import (
	"context"
	"net/http"

	"github.com/project-locks/gateway/internal/admin/status"
)

// Fleet is the list of gateways shown on a page.
type Fleet struct {
	status.Fleet
	Alone bool // true if there is no shared list, so only this gateway is known
}

func (c *Console) gateways(w http.ResponseWriter, r *http.Request) {
	c.render(w, r, http.StatusOK, "gateways", c.readFleet(r.Context()))
}

func (c *Console) readFleet(ctx context.Context) Fleet { return Fleet{c.Status.Fleet(ctx), c.Alone} }
