package record

import (
	"path/filepath"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// former is the customer that only the first policy lists.
var former = uuid.MustParse("c1f0a3de-5b7e-4c19-9d52-7a8e64b20f31")

// firstPolicy returns the policy that the gateway starts with. Compared with the final one, a project has another plan,
// and there is one more customer.
func firstPolicy(final string) string {
	entry := "  " + former.String() + ": {name: former, plan: pro, billing_day: 17, requests_per_month: 900}\n"
	return strings.Replace(final, "{name: scraper, plan: pro}\n", "{name: scraper, plan: free}\n"+entry, 1)
}

// changePlans loads the final policy. The month's terms then hold two things that the file doesn't: an earlier plan,
// and a customer whose entry was deleted.
func (r *recording) changePlans() {
	const bill = "/usage?month=this"
	r.g.UntilAdmin(r.t, bill, `"project_name":"former"`)
	harness.Rewrite(r.t, filepath.Join(r.dir, "policy.yaml"), r.policy)
	r.g.UntilAdmin(r.t, bill+"&project="+scraper.String(), `{"plan":"pro","since":`)
}
