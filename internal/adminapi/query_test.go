package adminapi

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

func TestParseQuery_RejectsUnknownAndMalformedParameters(t *testing.T) {
	for query, want := range map[string]string{
		"since=1d&project=a": "<nil>",
		"project_id=a":       `"project_id" is not a parameter; use "project"`,
		"snce=1d":            `use "since"`,
		"color=red":          "the valid parameters are: since, project",
		"since=1d&since=2d":  "'since' appears more than once",
		"since=1d;project=a": "separate parameters with '&'",
		"project=100%":       "percent-encode",
	} {
		if _, err := ParseQuery(query, "since", "project"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("ParseQuery(%q): got error %v, want %q", query, err, want)
		}
	}
}

func TestProject_ByIDOrName(t *testing.T) {
	const id = "00000000-0000-4000-8000-00000000000"
	p, err := policy.Parse("policy.yaml", []byte("projects:\n  "+id+"1: {name: billing}\n  "+id+"2: {name: Shop}\n  "+id+"3: {name: shop}\n  "+id+"4: {max_leases: 1}\n"))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		id + "A":  id + "a",
		"Billing": id + "1",
		"shop":    id + "3",
		"SHOP":    "2 projects are named",
		"biling":  `use "billing"`,
		"":        "no project named",
	} {
		if got := fmt.Sprint(Project(p, text)); !strings.Contains(got, want) {
			t.Errorf("Project(%q): got %s, want %q", text, got, want)
		}
	}
}
