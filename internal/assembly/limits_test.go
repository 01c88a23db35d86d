package assembly_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/admin/api"
	"github.com/project-locks/gateway/internal/policy"
)

// exampleOf returns the name that policy explain uses for a field of Limits, and a valid JSON value for the field. The
// name is empty if no such field is found.
func exampleOf(field reflect.StructField) (name, value string) {
	for _, limit := range new(policy.Policy).ExplainPlan("") {
		for _, value := range []string{"17", "402", `"refuse"`} {
			var limits policy.Limits
			if limits.Set(limit.Field, []byte(value)) == nil && !reflect.ValueOf(limits).FieldByIndex(field.Index).IsZero() {
				return limit.Field, value
			}
		}
	}
	return "", ""
}

func TestLimits_EveryFieldAppearsInEachInterface(t *testing.T) {
	t.Parallel()
	h := newManagedHost(t)
	var described struct {
		Components struct {
			Schemas map[string]struct{ Properties map[string]any }
		}
	}
	must(t, yaml.Load(api.Document, &described))

	for field := range reflect.TypeFor[policy.Limits]().Fields() {
		if !field.IsExported() { // the window limits are tested separately
			continue
		}

		name, value := exampleOf(field)
		if name == "" {
			t.Errorf("%s: the policy file has no such field, or policy explain doesn't list it", field.Name)
			continue
		}
		id, plain := uuid.New(), strings.Trim(value, `"`)

		file, err := policy.Parse("p", fmt.Appendf(nil, "plans: {pro: {%s: %s}}\nunlisted_projects: allow\nprojects: {%s: {plan: pro}}", name, value, id))
		must(t, err)
		if reflect.ValueOf(file.Project(id).Limits).FieldByIndex(field.Index).IsZero() {
			t.Errorf("%s: a project doesn't inherit it from its plan", name)
		}
		if got := file.Explain(id); !slices.Contains(got, policy.Explanation{Field: name, Value: plain, Source: "plan pro"}) {
			t.Errorf("%s: policy explain says %v, want %s from the plan", name, got, plain)
		}

		h.call(201, "PUT /registry/projects/"+id.String(), fmt.Sprintf("{%q: %s}", name, value))
		shown := h.call(200, "GET /registry/projects/"+id.String(), "")
		if limits, _ := shown["limits"].(map[string]any); fmt.Sprint(shown[name]) != plain || fmt.Sprint(limits[name]) != plain {
			t.Errorf("%s: the registry shows %v, want %s as a top-level field and under limits", name, shown, plain)
		}

		row := fmt.Sprintf(`<code>%s</code></td><td class="count">%s<`, name, plain)
		if page := h.adminGet("/projects/" + id.String()); !strings.Contains(page.Body.String(), row) {
			t.Errorf("%s: the project's page in the console (status %d) lacks %s", name, page.Code, row)
		}

		if described.Components.Schemas["Limits"].Properties[name] == nil {
			t.Errorf("%s: the Limits schema in openapi.yaml lacks it", name)
		}
	}
}
