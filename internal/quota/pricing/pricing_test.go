package pricing

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/policy/costrule"
)

var (
	fixed    = Price{Cost: 100}
	byHeader = Price{Cost: 100, Header: "X-Cost"}
	byField  = Price{Cost: 100, Field: "tokens"}
)

func TestPrice_Charge(t *testing.T) {
	for name, c := range map[string]struct {
		price    Price
		response Response
		want     int64
	}{
		"a success":                     {fixed, Response{Status: 200}, 100},
		"the client's error":            {fixed, Response{Status: 400}, 0},
		"a redirect":                    {fixed, Response{Status: 301}, 100},
		"the last status below errors":  {fixed, Response{Status: 399}, 100},
		"the API's error":               {fixed, Response{Status: 500}, 0},
		"a header":                      {byHeader, Response{Status: 200, Numbers: found(7)}, 7},
		"a header in an error":          {byHeader, Response{Status: 500, Numbers: found(7)}, 7},
		"no header in a client's error": {byHeader, Response{Status: 429}, 0},
		"a header in a client's error":  {byHeader, Response{Status: 404, Numbers: found(7)}, 7},

		"a field":                      {byField, Response{Status: 200, Numbers: found(0)}, 0},
		"a field in an error":          {byField, Response{Status: 500, Numbers: found(3)}, 3},
		"moved permanently":            {byField, Response{Status: 301}, 0},
		"temporary redirect":           {byField, Response{Status: 307}, 0},
		"permanent redirect":           {byField, Response{Status: 308}, 0},
		"a field in a 307":             {byField, Response{Status: 307, Numbers: found(3)}, 3},
		"a 302, which may follow work": {byField, Response{Status: 302}, 100},
		"see other":                    {byField, Response{Status: 303}, 100},
		"HEAD":                         {byField, Response{Status: 200, IsHead: true}, 100},
		"no field in a success":        {byField, Response{Status: 299}, 100},
		"no header in a redirect":      {byHeader, Response{Status: 307}, 100},
		"no field in a client's error": {byField, Response{Status: 400}, 0},

		"interrupted before any number":        {byField, Response{Status: 200, End: ClosedByAPI}, 100},
		"interrupted":                          {byField, Response{Status: 200, End: ClosedByAPI, Numbers: found(1), Stalled: time.Second - 1}, 1},
		"interrupted after a stall":            {byField, Response{Status: 200, End: ClosedByAPI, Numbers: found(1), Stalled: time.Second}, 100},
		"a stalled running total":              {byField, Response{Status: 200, End: ClosedByAPI, Numbers: risen(2), Stalled: time.Hour}, 2},
		"cancelled after a tiny number":        {byField, Response{Status: 200, End: Cancelled, Numbers: found(1)}, 100},
		"cancelled after a high number":        {byField, Response{Status: 200, End: Cancelled, Numbers: found(500)}, 500},
		"a cancelled running total":            {byField, Response{Status: 200, End: Cancelled, Numbers: risen(2)}, 2},
		"a cancelled error":                    {byField, Response{Status: 400, End: Cancelled, Numbers: found(1)}, 1},
		"a rise after the client disconnected": {byField, Response{Status: 200, End: Abandoned, Numbers: risen(2)}, 100},
	} {
		if got := c.price.CostOf(c.response).Credits; got != c.want {
			t.Errorf("%s: costs %d, want %d", name, got, c.want)
		}
	}
}

func TestPrice_ChargeReportsReasonForEstimate(t *testing.T) {
	ended := func(end End, cause costrule.Reason) func(Numbers) Response {
		return func(n Numbers) Response { return Response{Status: 200, Numbers: n, End: end, Cause: cause} }
	}
	complete := ended(Complete, "")
	stopped := ended(Cancelled, costrule.Shutdown)
	broken := ended(ClosedByAPI, costrule.ClosedByAPI)
	abandoned := ended(Abandoned, costrule.Timeout)

	for name, c := range map[string]struct {
		price    Price
		response Response
		want     costrule.Reason
	}{
		"no field":                             {byField, complete(Numbers{}), costrule.NoNumber},
		"no field in a priced redirect":        {byField, Response{Status: 303}, costrule.NoNumber},
		"an invalid header":                    {byHeader, complete(Numbers{HasInvalid: true}), costrule.InvalidNumber},
		"a sum without its largest number":     {byField, complete(Numbers{Highest: 9, IsFound: true, HasInvalid: true}), costrule.InvalidNumber},
		"a number that was lowered":            {byField, complete(fallen(500)), costrule.LoweredNumber},
		"cut off after a tiny number":          {byField, stopped(found(1)), costrule.Shutdown},
		"cut off after a long prompt":          {byField, stopped(found(3000)), costrule.Shutdown},
		"interrupted after the prompt":         {byField, broken(found(30)), costrule.ClosedByAPI},
		"interrupted after a 0":                {byField, broken(found(0)), costrule.ClosedByAPI},
		"a rise after the client disconnected": {byField, abandoned(risen(2)), costrule.Timeout},

		"a fixed price":                       {fixed, complete(Numbers{}), ""},
		"no header":                           {byHeader, complete(Numbers{}), ""},
		"an invalid header in an error":       {byHeader, Response{Status: 500, Numbers: Numbers{HasInvalid: true}}, ""},
		"a number equal to the estimate":      {byField, complete(found(100)), ""},
		"a free redirect":                     {byField, Response{Status: 307}, ""},
		"a free error that is interrupted":    {byField, Response{Status: 500, End: ClosedByAPI, Cause: costrule.ClosedByAPI}, ""},
		"a WebSocket":                         {byField, Response{Status: 101}, ""},
		"HEAD":                                {byField, Response{Status: 200, IsHead: true}, ""},
		"a running total that is cut off":     {byField, stopped(risen(2)), ""},
		"a running total that is interrupted": {byField, broken(risen(2)), ""},
	} {
		if got := c.price.CostOf(c.response).Estimated; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}

func TestPrice_Warnings(t *testing.T) {
	invalid := Numbers{HasInvalid: true}
	for name, c := range map[string]struct {
		price    Price
		response Response
		want     []string
	}{
		"an invalid header":  {byHeader, Response{Status: 200, Numbers: invalid}, []string{"cost header"}},
		"a number too large": {byField, Response{Status: 500, Numbers: invalid}, []string{"was ignored"}},
		"no field":           {byField, Response{Status: 200}, []string{"no whole number"}},
		"three at once": {
			byField, Response{Status: 200, End: Abandoned, Cause: costrule.Timeout, Numbers: Numbers{HasInvalid: true, IsCapped: true}},
			[]string{"route's timeout", "was ignored", "lower the multipliers"},
		},

		"no header":    {byHeader, Response{Status: 200}, nil},
		"a revocation": {byField, Response{Status: 200, End: Cancelled, Cause: costrule.Revocation}, nil},
	} {
		if got := c.price.Warnings(c.response); !slices.EqualFunc(got, c.want, strings.Contains) {
			t.Errorf("%s: the warnings are %q, want %q", name, got, c.want)
		}
	}
}

func TestNumbers_AddHeader(t *testing.T) {
	for value, want := range map[string]Numbers{
		"7":          found(7),
		"9, 7":       found(9),
		"1,000":      {HasInvalid: true},
		"-1":         {HasInvalid: true},
		"1000000001": {HasInvalid: true},
	} {
		var got Numbers
		if got.AddHeader([]byte(value)); got != want {
			t.Errorf("after AddHeader(%q): got %+v, want %+v", value, got, want)
		}
	}
}
