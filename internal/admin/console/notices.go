package console

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/health"
)

// notices serves GET /notices: what the overview says needs attention, as JSON. The most urgent notices come first.
func (c *Console) notices(w http.ResponseWriter, r *http.Request) {
	if _, err := adminapi.ParseQuery(r.URL.RawQuery); err != nil {
		adminapi.RefuseQuery(w, err)
		return
	}

	data := c.readOverview(r.Context(), true)
	notices := []health.Notice{}
	for _, severity := range []health.Severity{health.Critical, health.Warning, health.Info} {
		for _, t := range data.Trouble {
			if t.severity() == severity {
				notices = append(notices, t.notice())
			}
		}
	}
	adminapi.Respond(w, http.StatusOK, notices)
}

func (t Trouble) notice() health.Notice {
	n := health.Notice{Severity: t.severity(), Kind: t.Kind, Title: cmp.Or(t.Title, t.Text), Link: t.Link}
	if t.Title != "" {
		n.Text = t.Text
	}
	return n
}

func (t Trouble) severity() health.Severity {
	switch {
	case t.Kind == limitKind:
		return health.Info
	case t.Bad && !t.CanWait:
		return health.Critical
	}
	return health.Warning
}

func hasCritical(all []Trouble) bool {
	return slices.ContainsFunc(all, func(t Trouble) bool { return t.severity() == health.Critical })
}
