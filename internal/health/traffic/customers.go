package traffic

import (
	"errors"
	"hash/maphash"
	"iter"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
)

// Outcome is what a request means for one poll.
type Outcome uint8

// The outcomes.
const (
	Ignored  Outcome = iota // it says nothing about the poll's question
	Good                    // the customer was served
	Failed                  // it's weighed against the good ones
	Doubtful                // it may be the client's own doing, so it matters only in a check without a good one
)

// Cause is what a bad request got.
type Cause struct {
	Status int
	Text   string // the gateway's own error, which never quotes the request; empty if the API has responded

	LacksRateLimitStore bool // true if the request was refused because GATEWAY_RATE_LIMIT_STORE couldn't count it
	LacksStreamSlot     bool // true if the request has failed with ErrStreamSlots
	LacksConnection     bool // true if the request has failed with ErrConnections
	LacksAuditLog       bool // true if the request was refused because of GATEWAY_AUDIT_STRICT
	ByHook              bool // true if the request has ended in one of the program's hooks
}

// ErrStreamSlots is wrapped by the error of a WebSocket or an event stream for which no slot was free.
var ErrStreamSlots = errors.New("raise GATEWAY_UPSTREAM_MAX_WEBSOCKETS")

// ErrConnections is wrapped by the error of a request for which the gateway had no connection to spare.
var ErrConnections = errors.New("the gateway has no connection to spare")

// Guarded is the route of the requests to an embedding app's own handlers.
const Guarded = "guard"

// defaultRoute is the route of the paths that no route of the policy covers.
const defaultRoute = ""

// wholeGateway stands for the poll on refusals where a route is expected. The names of the policy's routes contain a slash.
const wholeGateway = "gateway"

// allRoutes stands for all watched routes together. It's also the subject of their problem.
const allRoutes = "all routes"

// anonymous is the project of requests without a customer.
var anonymous = uuid.Nil

// Request is what a Watch needs to know about a finished request.
type Request struct {
	Project uuid.UUID // the nil UUID for an anonymous request

	Credential []byte // the project's credential if it was admitted, and otherwise nil; Note doesn't keep it
	IsPublic   bool   // true if the credential is an anon key

	Route string // name of the route in the policy, "" for all other paths, or Guarded

	// HidesCustomer is true if a failure keeps the gateway from learning the customer: that of a preflight, or of FindCredential.
	HidesCustomer bool

	ForRoute     Outcome
	ForAdmission Outcome
	Cause        Cause
}

// Note counts a request. It ignores a project that has had no credential admitted, now or in the last two days.
func (w *Watch) Note(r *Request) {
	s := w.customers.shardOf(r.Project)
	s.mu.Lock()
	defer s.mu.Unlock()

	c := s.find(r.Project, r.Credential != nil || r.Project == anonymous)
	if c == nil {
		return
	}

	if r.Credential != nil {
		w.customers.noteAdmitted(c, r)
	}
	if r.ForAdmission != Ignored && r.Project != anonymous {
		c.countsOf(wholeGateway).add(r.ForAdmission, r)
	}
	if r.ForRoute != Ignored {
		c.countsOf(r.Route).add(r.ForRoute, r)
	}
}

// counts has a customer's requests for one poll, since the last check.
type counts struct {
	good, failed, doubtful int32

	hidesCustomer bool  // true if one of the bad requests had HidesCustomer
	cause         Cause // cause of the last bad request
}

func (c *counts) add(outcome Outcome, r *Request) {
	switch outcome {
	case Ignored:
	case Good:
		c.good++
	case Failed:
		c.failed++
		c.noteCause(r)
	case Doubtful:
		c.doubtful++
		c.noteCause(r)
	}
}

func (c *counts) noteCause(r *Request) {
	c.hidesCustomer = c.hidesCustomer || r.HidesCustomer
	c.cause = r.Cause
}

// merge adds the counts of another route.
func (c *counts) merge(other counts) {
	c.good += other.good
	c.failed += other.failed
	c.doubtful += other.doubtful

	c.hidesCustomer = c.hidesCustomer || other.hidesCustomer
	if other.failed+other.doubtful > 0 {
		c.cause = other.cause
	}
}

// suffered returns the number of bad requests if the customer suffers, and otherwise 0.
func (c *counts) suffered() int {
	switch {
	case c.good == 0:
		return int(c.failed + c.doubtful)
	case c.failed > c.good:
		return int(c.failed)
	}
	return 0
}

type routeCounts struct {
	route string
	counts
}

// customer is a project with a credential that was admitted, or stands for all anonymous requests.
type customer struct {
	credentials []credential
	recent      []routeCounts // only the routes with requests since the last check, so it's short
}

func (c *customer) countsOf(route string) *counts {
	for i := range c.recent {
		if c.recent[i].route == route {
			return &c.recent[i].counts
		}
	}

	c.recent = append(c.recent, routeCounts{route: route})
	return &c.recent[len(c.recent)-1].counts
}

// With more customers than the shards hold, the polls are a sample.
const (
	shardCount        = 64
	customersPerShard = 512
)

// customers has all known customers. They are spread over shards, so that their requests rarely wait for each other.
type customers struct {
	seed   maphash.Seed
	shards [shardCount]shard
	owners owners

	remembered atomic.Int64 // number of credentials of all customers
	now        atomic.Int64 // Unix time of the last check, so that requests needn't read the clock
	changed    atomic.Bool  // true if the credentials have changed since they were saved
}

type shard struct {
	mu        sync.Mutex
	byProject map[uuid.UUID]*customer
}

func (cs *customers) init() {
	cs.seed = maphash.MakeSeed()
	cs.owners.byHash = map[uint64]uuid.UUID{}
	cs.now.Store(time.Now().Unix())
	for i := range cs.shards {
		cs.shards[i].byProject = map[uuid.UUID]*customer{}
	}
}

func (cs *customers) shardOf(project uuid.UUID) *shard {
	return &cs.shards[maphash.Comparable(cs.seed, project)%shardCount]
}

// find returns a customer, or nil. If mayAdd is true, it adds a new one, unless the shard is full.
func (s *shard) find(project uuid.UUID, mayAdd bool) *customer {
	c := s.byProject[project]
	if c == nil && mayAdd && (!s.isFull() || project == anonymous) {
		c = &customer{}
		s.byProject[project] = c
	}
	return c
}

func (s *shard) isFull() bool { return len(s.byProject) >= customersPerShard }

// drain yields the counts since its last call, and resets them. It also forgets old credentials, and their customers.
func (cs *customers) drain() iter.Seq2[uuid.UUID, routeCounts] {
	return func(yield func(uuid.UUID, routeCounts) bool) {
		cs.now.Store(time.Now().Unix())

		// The counts are copied, so that no request waits for the caller.
		var copies []projectCounts
		for i := range cs.shards {
			copies = cs.drainShard(&cs.shards[i], copies[:0])
			for _, c := range copies {
				if !yield(c.project, c.routeCounts) {
					return
				}
			}
		}
	}
}

type projectCounts struct {
	project uuid.UUID
	routeCounts
}

func (cs *customers) drainShard(s *shard, to []projectCounts) []projectCounts {
	s.mu.Lock()
	defer s.mu.Unlock()

	// A full shard makes space for the customers that are active.
	maxAge := credentialAge
	if s.isFull() {
		maxAge = reach * interval
	}
	oldest := cs.now.Load() - int64(maxAge.Seconds())

	for project, c := range s.byProject {
		for _, counts := range c.recent {
			to = append(to, projectCounts{project, counts})
		}
		c.recent = c.recent[:0]

		if hasAny := cs.forgetBefore(c, oldest); !hasAny && project != anonymous {
			delete(s.byProject, project)
		}
	}
	return to
}

// known yields the projects with a remembered credential.
func (cs *customers) known() iter.Seq[uuid.UUID] {
	return func(yield func(uuid.UUID) bool) {
		for i := range cs.shards {
			s := &cs.shards[i]
			s.mu.Lock()
			projects := slices.Collect(maps.Keys(s.byProject))
			s.mu.Unlock()

			for _, project := range projects {
				if project != anonymous && !yield(project) {
					return
				}
			}
		}
	}
}
