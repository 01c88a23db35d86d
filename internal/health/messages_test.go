package health

import (
	"fmt"
	"slices"
	"testing"
)

func TestMessages_CombinesFailingRoutesIntoOneMessage(t *testing.T) {
	problems := []Problem{StoreFull.New("OOM")}
	for i := range 5 {
		route := RouteFailing.About(fmt.Sprint("/", i), fmt.Sprintf("/%d fails", i))
		route.Link = fmt.Sprint("/requests?path=/", i)
		problems = append(problems, route)
	}

	texts, links := Messages(problems)
	want := []string{
		"the store was too full to write a lock: OOM. " + StoreFull.Advice,
		"most requests to a route are failing: /0 fails; /1 fails; /2 fails; and 2 more",
	}
	if !slices.Equal(texts, want) || len(links) != 1 || links[RouteFailing.Title] != "/requests?path=/0" {
		t.Errorf("Messages: got %q with the links %v; want %q, and the first route's link", texts, links, want)
	}
}
