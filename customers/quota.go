package customers

import (
	"context"
	"encoding/json"
	"math"
	"net/http"
	"time"

	"github.com/google/uuid"
)

// Quota is what a project has used, and may still use, in its current day and billing month.
type Quota struct {
	Plan string `json:"plan"`

	CreditsPerMonth  Allowance `json:"credits_per_month"`
	CreditsPerDay    Allowance `json:"credits_per_day"`
	RequestsPerMonth Allowance `json:"requests_per_month"`
	RequestsPerDay   Allowance `json:"requests_per_day"`

	Warnings []string `json:"warnings,omitzero"` // why usage may be missing; for you, not for your customers
}

// Allowance is the state of one quota.
type Allowance struct {
	Limit     int64     `json:"limit"` // 0 if there is no limit
	Used      int64     `json:"used"`
	Remaining int64     `json:"remaining"` // never negative; math.MaxInt64 if there is no limit
	ResetsAt  time.Time `json:"resets_at"`
}

// UnmarshalJSON implements json.Unmarshaler.
func (a *Allowance) UnmarshalJSON(data []byte) error {
	type fields Allowance
	*a = Allowance{Remaining: math.MaxInt64} // the gateway sends null if there is no limit
	return json.Unmarshal(data, (*fields)(a))
}

// Quota returns the plan and quotas of a project, which needn't be registered. Usage on other gateways lags by a few
// seconds. The error is [ErrNotFound] only if the project was removed, or if the policy denies it for being unlisted.
func (c *Client) Quota(ctx context.Context, project uuid.UUID) (Quota, error) {
	type response struct {
		Project uuid.UUID `json:"project_id"`
		Quota
	}

	r := call{method: http.MethodGet, path: projectPath(project) + "/quota"}
	got, err := fetch(ctx, c, r, func(got *response) bool { return got.Project == project && !got.CreditsPerMonth.ResetsAt.IsZero() })
	return got.Quota, err
}
