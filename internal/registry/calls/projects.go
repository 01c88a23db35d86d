package middleware

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/records/registry"
	"github.com/project-locks/gateway/internal/records/usage"
)

func (call *registryCall) createProject() (any, error) {
	project, created, err := call.registry().Create(call.ctx, call.author, call.project, call.body)
	if created {
		call.status = fiber.StatusCreated
	}
	return project, err
}

func (call *registryCall) patchProject() (any, error) {
	return call.registry().Patch(call.ctx, call.author, call.project, call.body)
}

func (call *registryCall) removeProject() (any, error) {
	return call.registry().Remove(call.ctx, call.author, call.project)
}

func (call *registryCall) issueKey() (any, error) {
	key, secret, err := call.registry().Issue(call.ctx, call.author, call.project, call.body)
	if err != nil {
		return nil, err
	}

	call.status = fiber.StatusCreated
	members := key.Members()
	members["key"] = secret
	return members, nil
}

func (call *registryCall) shortenKey() (any, error) {
	return call.registry().Shorten(call.ctx, call.author, call.project, call.keyID, call.body)
}

func (call *registryCall) revokeKey() (any, error) {
	signed := call.query.Get("signed")
	if call.query.Has("signed") && signed != "true" && signed != "false" {
		return nil, Invalid("The parameter signed must be true or false.")
	}
	return call.registry().Revoke(call.ctx, call.author, call.project, call.keyID, signed == "true")
}

// showProject returns a project's entry, the limits that apply to it, and its usage.
func (call *registryCall) showProject() (any, error) {
	project, err := call.registry().Project(call.project)
	if err != nil {
		return nil, err
	}

	current := call.Policy()
	limits := map[string]json.RawMessage{}
	for _, limit := range current.Explain(project.ID) {
		limits[limit.Field] = registry.LimitValue(limit)
	}

	used, warnings := call.usage()
	if project.Plan != "" && !slices.Contains(current.Plans(), project.Plan) {
		warnings = append(warnings, "The policy file no longer has the project's plan, so the default limits apply.")
	}
	if applied := current.Project(project.ID); applied.Line > 0 && applied.Suspension != project.Suspended {
		warnings = append(warnings, fmt.Sprintf("The policy file suspends the project, on line %d.", applied.Line))
	}

	members := project.Members()
	members["limits"] = limits
	members["usage"] = used
	if len(warnings) > 0 {
		members["warnings"] = warnings
	}
	return members, nil
}

// projectUsage has the forwarded requests that count against a project's limits per day and month.
type projectUsage struct {
	Today     int64 `json:"today"`
	ThisMonth int64 `json:"this_month"`
}

// usage returns the project's usage, and sentences that say what it lacks. If usage can't be read, it's nil.
func (call *registryCall) usage() (*projectUsage, []string) {
	unavailable := []string{"The project's usage can't be read now. Try again."}
	meter, _ := call.Usage.(*usage.Meter)
	if meter == nil {
		return nil, unavailable
	}

	ctx, cancel := context.WithTimeout(call.ctx, 2*call.StoreTimeout) // the meter writes its sums before it reads
	defer cancel()
	answer, err := meter.Read(ctx, usage.Query{Project: call.project, By: usage.ByDay})
	if err != nil {
		return nil, unavailable
	}

	var used projectUsage
	today := time.Now().UTC().Truncate(24 * time.Hour)
	for _, row := range answer.Rows {
		used.ThisMonth += row.Requests
		if row.Time.Equal(today) {
			used.Today += row.Requests
		}
	}
	return &used, answer.Lacks
}
