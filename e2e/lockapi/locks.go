package lockapi

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// CheckLocks checks the five lock operations, using one gateway per store. Each case uses its own projects.
func CheckLocks(t *testing.T, start harness.Starter) {
	harness.EachStoreURL(t, func(t *testing.T, url string) {
		g := start(t, harness.Settings{"GATEWAY_STORE": url})
		for name, test := range map[string]func(*testing.T, *harness.Gateway){
			"lifecycle": testLeaseLifecycle, "holders": testHoldersAreShown, "force release": testForceReleaseOfOneLease, "takeover": testTakeover,
		} {
			t.Run(name, func(t *testing.T) { test(t, g) })
		}
	})
}

func testLeaseLifecycle(t *testing.T, g *harness.Gateway) {
	const lost = "lock_ownership_lost"
	c, owner, other := g.Client(t, uuid.New()), uuid.New(), uuid.New()
	c.Read("key").Free()
	c.Renew("key", owner, 60).Want(409, lost)
	first := c.Acquire("key", owner, 60).Granted(201)

	held := c.Acquire("key", other, 60).Want(409, "lock_held")
	if available := held.ErrorBody().AvailableAt; !available.Equal(first.ExpiresAt.Add(time.Second)) || held.Number("Retry-After") < 1 {
		t.Errorf("%v with Retry-After %s, for the lease %+v", held, held.Header.Get("Retry-After"), first)
	}
	c.Renew("key", other, 60).Want(409, lost)
	c.Release("key", other).Want(409, lost)
	c.Read("key").Shows(first)

	renewed := c.Renew("key", owner, 3600).Granted(200)
	if renewed.Token != first.Token || !renewed.ExpiresAt.After(first.ExpiresAt) {
		t.Errorf("renewed %+v to %+v", first, renewed)
	}
	if again := c.Acquire("key", owner, 60).Granted(201); again.Token != first.Token {
		t.Errorf("the owner acquired %+v again as %+v", first, again)
	}

	c.ForceRelease("key").Want(204, "")
	c.Renew("key", owner, 60).Want(409, lost)
	second := c.Acquire("key", other, 60).Granted(201)
	if second.Token <= first.Token {
		t.Errorf("fencing token %d after %d", second.Token, first.Token)
	}
	c.Release("key", owner).Want(409, lost)
	g.Client(t, uuid.New()).Read("key").Free() // other projects don't see the lock
	c.Release("key", other).Want(204, "")
	c.Read("key").Free()
}

func testHoldersAreShown(t *testing.T, g *harness.Gateway) {
	project, owner := uuid.New(), uuid.New()
	c := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_7"}))
	want := []harness.HeldLock{
		{Key: "report:1", Holder: `cron-3 "pid 4711"`},
		{Key: "report:2", Holder: "key_7 at 127.0.0.1"},
	}
	first := c.Do(harness.Acquire("report:1", owner, 60).With(harness.HolderHeader, want[0].Holder))
	want[0].Lease = first.Granted(201)
	want[0].Lease = c.Renew("report:1", owner, 3600).Granted(200)
	want[1].Lease = c.Acquire("report:2", owner, 60).Granted(201)
	c.Acquire("import", owner, 60).Granted(201)
	g.Client(t, uuid.New()).Acquire("report:3", owner, 60).Granted(201)

	for i, w := range want {
		var read, refused harness.HeldLock
		c.Read(w.Key).Want(200, "").Parse(&read)
		c.Acquire(w.Key, uuid.New(), 60).Want(409, "lock_held").Parse(&refused)
		if read.Lease != w.Lease || read.Holder != w.Holder || refused.Holder != w.Holder || refused.AcquiredAt != read.AcquiredAt {
			t.Errorf("%s: read %+v, and %+v when acquiring it; want %+v", w.Key, read, refused, w)
		}
		want[i].AcquiredAt = read.AcquiredAt
	}
	var listed []harness.HeldLock
	for cursor, more := "", true; more; more = cursor != "" {
		var page struct {
			Locks []harness.HeldLock `json:"locks"`
			Next  string             `json:"next_cursor"`
		}
		c.Do(harness.Get("/locks?prefix=report:&limit=1&cursor="+cursor)).Want(200, "").Parse(&page)
		listed, cursor = append(listed, page.Locks...), page.Next
	}
	if !slices.Equal(listed, want) {
		t.Errorf("the list has %+v, want %+v", listed, want)
	}
	first.AuditLine(t).WantFields(t, harness.Record{"holder": want[0].Holder, "acquired_at": Timestamp(want[0].AcquiredAt)})
}

// testForceReleaseOfOneLease checks that a force release with If-Match succeeds only if the lock hasn't been reacquired.
func testForceReleaseOfOneLease(t *testing.T, g *harness.Gateway) {
	c, owner := g.Client(t, uuid.New()), uuid.New()
	seen := c.Acquire("key", owner, 60).Header.Get("ETag")
	c.Release("key", owner).Want(204, "")
	next := c.Acquire("key", owner, 60).Granted(201)
	c.Do(harness.ForceRelease("key").With("If-Match", seen)).Want(412, "lock_changed")
	state := c.Read("key")
	state.Shows(next)
	free := harness.ForceRelease("key").With("If-Match", state.Header.Get("ETag"))
	c.Do(free).Want(204, "")
	c.Read("key").Free()
	c.Do(free).Want(412, "lock_changed")
}

func testTakeover(t *testing.T, g *harness.Gateway) {
	c, before, after := g.Client(t, uuid.New()), uuid.New(), uuid.New()
	expired := c.Acquire("expired", before, 5).Granted(201)
	time.Sleep(time.Until(expired.ExpiresAt.Add(time.Second + 10*time.Millisecond)))
	c.Read("expired").Free()

	takeover := c.Acquire("expired", after, 60)
	l := takeover.Granted(201)
	if l.Token <= expired.Token {
		t.Errorf("fencing token %d after %d", l.Token, expired.Token)
	}
	if line := takeover.AuditLine(t); line["taken_over"] != true {
		t.Errorf("the audit line shows no takeover: %v", line)
	}

	c.Renew("expired", before, 60).Want(409, "lock_ownership_lost")
	c.Release("expired", before).Want(409, "lock_ownership_lost")
	c.Read("expired").Shows(l)
}

// Timestamp formats a time as the API does.
func Timestamp(t time.Time) string { return t.Format("2006-01-02T15:04:05.000Z") }

// CheckValidationOrder sends a request that is invalid in every way, then fixes one part at a time in the order the
// gateway validates them.
func CheckValidationOrder(t *testing.T, start harness.Starter) {
	c := start(t, nil).Client(t, uuid.New())
	anon := c.Gateway.Mint(t, auth.Grant{Kind: auth.Anon, Project: uuid.New()})
	r := harness.Request{Method: "PATCH", Path: "/locks/no%20key/lease", Body: "no body", Header: http.Header{
		harness.RequestIDHeader: {"no id"}, harness.AuthorizationHeader: {"no credential"}, harness.LockTokenHeader: {"no token"},
	}}
	c.Do(r).Want(400, "invalid_request").Mentions(harness.RequestIDHeader).Uncounted()
	r = r.With(harness.RequestIDHeader, uuid.NewString())
	c.Do(r).Want(401, "unauthorized").Mentions(harness.AuthorizationHeader).Uncounted()
	r = r.With(harness.AuthorizationHeader, "Bearer "+anon)
	c.Do(r).Want(403, "forbidden").Mentions("anon key").Uncounted()
	r = r.With(harness.AuthorizationHeader, "Bearer "+c.Credential)
	c.Do(r).Want(400, "invalid_request").Mentions("key").Quota()

	r.Path = "/locks/key/lease"
	c.Do(r).Want(400, "invalid_request").Mentions(harness.LockTokenHeader).Quota()
	r = r.With(harness.LockTokenHeader, uuid.NewString())
	c.Do(r).Want(400, "invalid_request").Mentions("body").Quota()
	r.Body = harness.TTLBody(4)
	c.Do(r).Want(400, "invalid_request").Mentions("ttl_seconds").Quota()
	r.Body = harness.TTLBody(5)
	c.Do(r).Want(409, "lock_ownership_lost").Quota()
}

// CheckRequestID checks that a valid request ID is echoed and that an invalid one is refused without being echoed.
func CheckRequestID(t *testing.T, start harness.Starter) {
	c, id := start(t, nil).Client(t, uuid.New()), strings.ToUpper(uuid.NewString())
	for _, r := range []harness.Request{
		harness.Read("key"),
		harness.Renew("key", uuid.New(), 60),
		harness.Read("key").With(harness.AuthorizationHeader),
		harness.Get("/locks/key/nowhere"),
	} {
		if got := c.Do(r.With(harness.RequestIDHeader, id)); got.Header.Get(harness.RequestIDHeader) != id {
			t.Errorf("%v has the request id %s, want %s", got, got.Header.Get(harness.RequestIDHeader), id)
		}
	}

	if first, second := c.Read("key").Header.Get(harness.RequestIDHeader), c.Read("key").Header.Get(harness.RequestIDHeader); first == second {
		t.Errorf("two requests got the id %s", first)
	}

	for name, values := range map[string][]string{
		"text": {"request-7"}, "empty": {""}, "twice": {id, id}, "braces": {"{" + id + "}"}, "URN": {"urn:uuid:" + id},
		"without dashes": {strings.ReplaceAll(id, "-", "")}, "too short": {id[1:]}, "JSON": {`x"} {"request_id":"forged`},
	} {
		r := c.Do(harness.Read("key").With(harness.RequestIDHeader, values...)).Want(400, "invalid_request").Mentions(harness.RequestIDHeader)
		if values[0] != "" && strings.Contains(r.Header.Get(harness.RequestIDHeader)+r.Body, values[0]) {
			t.Errorf("%s: %v quotes the invalid id", name, r)
		}
		if line := r.AuditLine(t); line["status"] != 400.0 {
			t.Errorf("%s: audited as %v", name, line)
		}
	}
}
