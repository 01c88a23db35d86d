package routing

import (
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

func TestBodies_VariantsOfAPatternGetItsLimit(t *testing.T) {
	parsed, err := policy.Parse("p", []byte(`
routes:
  /:                   {auth: required, max_body: 1000B}
  POST /comments:      {max_body: 10B}
  POST /files/*:       {max_body: 5000B}
  PUT /files/*:        {max_body: 20B}
  POST /files/archive: {max_body: 9000B}`))
	if err != nil {
		t.Fatal(err)
	}
	table := New(withAPI, parsed)

	for _, c := range []struct {
		request Request
		want    int64
	}{
		{Request{Method: "POST", Path: "/comments"}, 10},
		{Request{Method: "POST", Path: "/Comments"}, 10},
		{Request{Method: "POST", Path: "/%63omments"}, 10},
		{Request{Method: "POST", Path: "/Comments.json"}, 10},
		{Request{Method: "POST", Path: "/files/../comments"}, 10},
		{Request{Method: "post", Path: "/comments"}, 10},
		{Request{Method: "PUT", Path: "/comments", Overrides: true}, 10},

		{Request{Method: "PUT", Path: "/Comments"}, 1000},
		{Request{Method: "POST", Path: "/Files/a"}, 1000},
		{Request{Method: "POST", Path: "/files/a"}, 5000},
		{Request{Method: "POST", Path: "/files/archive"}, 9000},
		{Request{Method: "POST", Path: "/other"}, 1000},
	} {
		r, err := table.Match(&c.request)
		if err != nil {
			t.Errorf("%+v: %v", c.request, err)
		} else if r.MaxBody.Value != c.want {
			t.Errorf("%+v: max_body is %d, want %d", c.request, r.MaxBody.Value, c.want)
		}
	}
}
