package console

import (
	"net/http"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestProject_ShowsItsKeysLimitsAndTheirChanges(t *testing.T) {
	testkit.AvoidMidnight(time.Minute)
	f := newFixture(t)
	f.register("{}", `{}`)
	key, _, err := f.console.Registry.Issue(t.Context(), signup, f.project, []byte(`{"credits_per_month":400,"requests_per_day":9}`))
	f.succeeds(nil, err)
	f.succeeds(f.console.Registry.Update(t.Context(), signup, f.project, key.ID, []byte(`{"credits_per_month":500,"requests_per_day":null}`)))

	f.console.KeyUsage = f.usage.Keys()
	f.usage.Keys().Add(usage.Request{Time: time.Now(), Project: key.UsageID(), Outcome: usage.Billed, Credits: 412})

	f.wantOrder(projectPath(f.project), "Issued keys", key.ID, "412 of 500 credits this month", "Changes",
		"Set "+key.ID+" to credits_per_month: 500 (was 400), requests_per_day: none (was 9)",
		"Issued "+key.ID+" with 9 requests per day, 400 credits per month")
}

func TestRequest_RefusedByItsKeyGetsNoAdviceAboutPlans(t *testing.T) {
	f := newFixture(t)
	f.register("plans: {free: {credits_per_month: 1000}, pro: {credits_per_month: 9000}}", `{"plan":"free"}`)
	e := forwarded(f.project, "GET /orders", 0)
	e.Status, e.Limit, e.KeyID = http.StatusTooManyRequests, "key_credits_per_month", "key_0123456789abcdef"
	f.log(e)

	f.wantOrder("/requests/"+e.RequestID, "a larger plan",
		"gateway key update "+f.project.String()+" "+e.KeyID+" --limit credits_per_month=N", "!was hit", "!project set")
}
