package console

import "testing"

func TestProject_ListsLimitsByPeriodWithSeparators(t *testing.T) {
	f := newFixture(t)
	f.setPolicy("default: {requests_per_month: 2000000, requests_per_hour: 50000, requests_per_minute: 1200}")
	f.wantOrder(projectPath(f.project),
		"1,200 per minute</b>, <b>50,000 per hour</b>, <b>2,000,000 per month",
		`id="limits"`, ">1,200<", ">50,000<", ">2,000,000<",
		"of 1,200 forwarded requests")
}
