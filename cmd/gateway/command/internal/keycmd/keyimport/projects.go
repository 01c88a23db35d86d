package keyimport

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/project-locks/gateway/customers"
)

// projectFields returns the fields of a step's new project.
func (s step) projectFields() (fields []customers.Field) {
	if _, isUUID := asUUID(s.project); !isUUID {
		fields = append(fields, customers.Name(s.project))
	}
	if s.plan != "" {
		fields = append(fields, customers.Plan(s.plan))
	}
	return fields
}

// explainRefusal rewords the registry's refusal of a plan in terms of the file. The original would also quote the cell.
func (s step) explainRefusal(err error) error {
	switch refusal, ok := errors.AsType[*customers.Error](err); {
	case !ok || refusal.Field != "plan":
		return err
	case s.plan == "":
		return fmt.Errorf("the project would have no daily or monthly quota; name its plan in the file's plan column, "+
			"or register it without one first: gateway project add NAME --no-plan --id %s", s.projectID)
	}
	return errors.New("the gateway's policy file doesn't have this row's plan; check the spelling, or add it under plans in that file")
}

// checkProjects records a mistake for each new project that the registry would refuse. Only the gateway can tell,
// because that depends on its policy file.
func (p *planner) checkProjects(ctx context.Context, mistakes *Mistakes) error {
	var mu sync.Mutex
	check := func(ctx context.Context, s step) ([]string, error) {
		err := p.client.CheckAdd(ctx, s.projectID, s.projectFields()...)
		if !errors.Is(err, customers.ErrInvalid) && !errors.Is(err, customers.ErrConflict) {
			return nil, err
		}

		mu.Lock()
		defer mu.Unlock()
		mistakes.add(s.line, s.explainRefusal(err))
		return nil, nil
	}

	checks := applier{report: func(Progress) {}}
	checks.run(ctx, p.projects, check)

	if checks.err != nil {
		return fmt.Errorf("nothing was changed, because the new projects can't be checked: %w", checks.err)
	}
	return nil
}
