package faults

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/revocations"
	"github.com/project-locks/gateway/internal/health"
)

// waitingCustomers is the number of customers queued to be disabled. The backlog ensures that customers disabled after a
// backup are in that backup.
const waitingCustomers = 16

// registryRound is one registry fault and its clients. A manager signs customers up and disables their keys. Probes try
// the disabled keys and read each gateway's status. Holders renew locks with issued keys. Readers read the change list
// and the bill.
type registryRound struct {
	*round
	servers    registryServers
	adopts     bool // true if some customers bring their own keys and call an API
	secrets    *secrets
	injected   time.Duration         // when the fault's inject function returned
	staleSince map[int]time.Duration // for each gateway that may be missing changes, the time from which it may miss them

	atFirstGateway atomic.Bool // the manager calls only gateway 0, so the others must discover changes on their own
	managing       sync.Mutex  // held during each step of the manager
	managerStopped bool
	waiting        []customer
	exported       []customer // all customers that brought their own key, as listed in their previous system's export
	upgrades       int        // number of upgrades that the manager has tried

	// These fields are guarded by round.mu.
	ended      []customer
	keyHolders []keyHolder
	probes     int
	seen       revocations.History
}

// customer is a registered project, its key, and the call that disables the key.
type customer struct {
	project   uuid.UUID
	key       string
	isAdopted bool
	end       call
	ending    revocations.Ending
}

// keyHolder holds a lock with a key that is never disabled.
type keyHolder struct {
	customer
	lock    string
	token   uuid.UUID
	issued  time.Duration
	knownAt map[int]bool // gateways that have accepted the key; guarded by round.mu
}

// call is an HTTP request. Only lease requests need a token.
type call struct {
	method, path, body string
	authorization      string
	token              uuid.UUID
}

func (r *registryRound) now() time.Duration { return time.Since(r.start) }

// reply is an HTTP response. The status is 0 if none was received.
type reply struct {
	status int
	header http.Header
	body   []byte
}

func (r *registryRound) send(address string, c call) reply {
	request, err := http.NewRequestWithContext(r.t.Context(), c.method, "http://"+address+c.path, strings.NewReader(c.body))
	if err != nil {
		r.t.Error(err)
		return reply{}
	}
	if c.authorization != "" {
		request.Header.Set("Authorization", c.authorization)
	}
	if c.token != uuid.Nil {
		request.Header.Set("X-Volcano-Lock-Token", c.token.String())
	}

	response, err := r.http.Do(request)
	if err != nil {
		return reply{}
	}
	defer response.Body.Close() //nolint:errcheck // only read

	body, err := io.ReadAll(response.Body)
	if err != nil {
		return reply{}
	}
	return reply{response.StatusCode, response.Header, body}
}

// do sends a request with a key and decodes the response into result, if result isn't nil. It returns 0 if either step fails.
func (r *registryRound) do(address, key string, c call, result any) (status int) {
	if key != "" {
		c.authorization = "Bearer " + key
	}

	got := r.send(address, c)
	if result != nil && json.Unmarshal(got.body, result) != nil {
		return 0
	}
	return got.status
}

func isUndecided(status int) bool { return status == 0 || status >= http.StatusInternalServerError }

func (r *registryRound) sign(project uuid.UUID, permission string) string {
	grant := auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "signed", Permissions: []string{permission}, IssuedAt: r.start}
	key, err := auth.Mint([]byte(r.settings["GATEWAY_JWT_SECRET"]), grant)
	if err != nil {
		r.t.Error(err)
	}
	return key
}

func (r *registryRound) manage(gateway int, c call, result any) (status int) {
	return r.do(r.gateways[gateway].address, r.sign(managerProject, "registry.manage"), c, result)
}

// manageUntilDecided retries a manager's call until it gets a response with a status below 500.
func (r *registryRound) manageUntilDecided(gateway int, c call) (status int) {
	poll(r.t, c.method+" "+c.path+" is decided", func() bool {
		status = r.manage(gateway, c, nil)
		return !isUndecided(status)
	})
	return status
}

func projectPath(id uuid.UUID) string { return "/registry/projects/" + id.String() }

func register(id uuid.UUID) call {
	return call{method: http.MethodPut, path: projectPath(id), body: `{"locks_per_minute": 1000000}`}
}

// signUp registers a customer and chooses how its key will be disabled.
func (r *registryRound) signUp(gateway int) (c customer, ok bool) {
	c.project = uuid.New()
	path := projectPath(c.project)
	var issued struct {
		Key string `json:"key"`
		ID  string `json:"key_id"`
	}
	issue := call{method: http.MethodPost, path: path + "/keys", body: `{"permissions": ["locks.manage"]}`}
	if r.manage(gateway, register(c.project), nil) != http.StatusCreated || r.manage(gateway, issue, &issued) != http.StatusCreated {
		return c, false
	}

	c.key = issued.Key
	r.secrets.add(c.key)
	c.end = []call{
		{method: http.MethodDelete, path: path + "/keys/" + issued.ID},
		{method: http.MethodDelete, path: path + "/keys/signed?signed=true"},
		{method: http.MethodPatch, path: path, body: `{"suspended": "fully"}`},
		{method: http.MethodDelete, path: path},
	}[rand.IntN(4)]
	return c, true
}

func (r *registryRound) addFirstCustomers() {
	signed := customer{project: mainProject, key: r.sign(mainProject, "locks.manage")}
	r.secrets.add(signed.key)
	poll(r.t, "a signed key holds a lock", func() bool { return r.takeLock(signed, 0) })

	poll(r.t, "the first customers and lock holders are set up", func() bool {
		for len(r.waiting) < waitingCustomers {
			if !r.addCustomer(0) {
				return false
			}
		}
		return r.addKeyHolder(0) && r.upgrade(0)
	})
}

// addCustomer signs up a customer and queues it to be disabled. The customer may use a signed key, unless it will be
// disabled by revoking its issued key.
func (r *registryRound) addCustomer(gateway int) bool {
	if r.adopts && oneIn(2) {
		c, ok := r.moveIn(gateway)
		if ok {
			r.waiting = append(r.waiting, c)
		}
		return ok
	}

	c, ok := r.signUp(gateway)
	if !ok {
		return false
	}

	endsProject := c.end.path == projectPath(c.project)
	if strings.Contains(c.end.path, "signed") || (endsProject && oneIn(2)) {
		c.key = r.sign(c.project, "locks.manage")
	}
	r.waiting = append(r.waiting, c)
	return true
}

func (r *registryRound) addKeyHolder(gateway int) bool {
	signUp := r.signUp
	if r.adopts && oneIn(2) {
		signUp = r.moveIn
	}

	c, ok := signUp(gateway)
	return ok && r.takeLock(c, gateway)
}

// takeLock makes a customer a holder.
func (r *registryRound) takeLock(c customer, gateway int) bool {
	h := keyHolder{customer: c, lock: uuid.NewString(), token: uuid.New(), issued: r.now(), knownAt: map[int]bool{}}
	if r.do(r.gateways[gateway].address, h.key, h.lease(http.MethodPost), nil) != http.StatusCreated {
		return false
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.keyHolders = append(r.keyHolders, h)
	return true
}

func (h keyHolder) lease(method string) call {
	return call{method: method, path: "/locks/" + h.lock + "/lease", body: `{"ttl_seconds": 600}`, token: h.token}
}

// withClients runs the clients until during returns.
func (r *registryRound) withClients(during func()) {
	defer r.clients.Wait()
	defer r.stopping.Store(true)

	r.repeat(r.manageNext)
	r.repeat(func() {
		holders := r.holdersSoFar()
		r.renew(holders[rand.IntN(len(holders))], r.anyGateway())
		if r.adopts {
			r.useAPI(holders[rand.IntN(len(holders))], r.anyGateway())
		}
	})
	for i := range r.gateways {
		r.repeat(func() {
			ended := r.endedSoFar()
			rand.Shuffle(len(ended), func(a, b int) { ended[a], ended[b] = ended[b], ended[a] })
			r.probe(i, ended[:min(len(ended), 3)])
		})
		r.repeat(func() {
			r.look(i)
			pause()
		})
		r.keepReading(i)
	}
	during()
}

// manageNext upgrades the billed customer, disables the customer that has been queued longest, and signs up new ones.
func (r *registryRound) manageNext() {
	r.managing.Lock()
	defer r.managing.Unlock()
	if r.managerStopped {
		return
	}

	gateway := r.anyGateway()
	if r.atFirstGateway.Load() {
		gateway = 0
	}

	if !r.upgrade(gateway) {
		return
	}

	if len(r.waiting) > 0 {
		c := r.waiting[0]
		status := r.manage(gateway, c.end, nil)
		if isUndecided(status) {
			return
		}

		r.waiting = r.waiting[1:]
		if status == http.StatusOK { // otherwise the registry has lost the customer
			r.noteEnded(c, gateway)
		}
	}

	if r.addCustomer(gateway) && oneIn(3) {
		r.addKeyHolder(gateway)
	}
	if r.adopts {
		r.tryToReviveKeys(gateway)
	}
}

func (r *registryRound) noteEnded(c customer, gateway int) {
	c.ending = revocations.Ending{What: c.end.method + " " + c.end.path, Gateway: gateway, Confirmed: r.now()}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.ended = append(r.ended, c)
}

// betweenCalls runs a step while the manager has no call in flight.
func (r *registryRound) betweenCalls(step func()) {
	r.managing.Lock()
	defer r.managing.Unlock()
	step()
}

func (r *registryRound) stopManager() { r.betweenCalls(func() { r.managerStopped = true }) }

// untilEnded waits until the manager has disabled the given number of additional customers.
func (r *registryRound) untilEnded(more int) {
	want := len(r.endedSoFar()) + more
	poll(r.t, "the manager disables more keys", func() bool { return len(r.endedSoFar()) >= want })
}

func (r *registryRound) endedSoFar() []customer {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.ended)
}

func (r *registryRound) holdersSoFar() []keyHolder {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.keyHolders)
}

// repeatAndAccept follows the steps under "After a restore" in docs/registry.md.
func (r *registryRound) repeatAndAccept() {
	for _, c := range r.endedSoFar() {
		if r.manageUntilDecided(0, c.end) != http.StatusNotFound {
			continue
		}

		r.manageUntilDecided(0, register(c.project))
		if r.manageUntilDecided(0, c.end) == http.StatusNotFound && c.isAdopted {
			r.manageUntilDecided(0, c.revocationByID())
		}
	}

	r.betweenCalls(func() { poll(r.t, "the last upgrade is repeated", func() bool { return r.upgrade(0) }) })

	if status := r.manageUntilDecided(0, call{method: http.MethodPost, path: "/registry/accept"}); status != http.StatusOK {
		r.t.Errorf("accepting the loss: got %d, want 200", status)
	}
}

func (r *registryRound) processOf(gateway int) revocations.Process {
	p := r.gateways[gateway].process.Load()
	return revocations.Process{Gateway: gateway, Name: p.name, Started: p.started.Sub(r.start)}
}

// probe tries disabled keys on a gateway and reports whether any was accepted.
func (r *registryRound) probe(gateway int, ended []customer) (hasPassed bool) {
	for _, c := range ended {
		sent := r.now()
		status := r.try(gateway, c)

		r.mu.Lock()
		r.probes++
		if status == http.StatusOK {
			hasPassed = true
			r.seen.Passes = append(r.seen.Passes, revocations.Pass{Ending: c.ending, At: r.processOf(gateway), Sent: sent, Received: r.now()})
		}
		r.mu.Unlock()
	}
	return hasPassed
}

// try sends a request with a customer's key to the lock API. For an adopted key, it may call the upstream API instead.
func (r *registryRound) try(gateway int, c customer) (status int) {
	if c.isAdopted && oneIn(2) {
		status, _ = r.callAPI(gateway, c.key)
		return status
	}
	return r.do(r.gateways[gateway].address, c.key, call{method: http.MethodGet, path: "/locks/probe"}, nil)
}

// look reads a gateway's status.
func (r *registryRound) look(gateway int) revocations.Look {
	look := revocations.Look{Gateway: gateway, Sent: r.now()}
	var notices []health.Notice
	look.Unanswered = r.do(r.gateways[gateway].admin, "", call{method: http.MethodGet, path: "/notices"}, &notices) != http.StatusOK
	look.Received = r.now()

	for _, n := range notices {
		if n.Severity == health.Critical && !r.isAboutKilled(n) {
			look.Critical = append(look.Critical, fmt.Sprint(n.Title, ": ", n.Text, n.Replaces))
		}
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.seen.Looks = append(r.seen.Looks, look)
	return look
}

// isAboutKilled reports whether a notice only says that a process that is no longer running has gone silent. Such a
// notice lasts for minutes and would excuse every violation.
func (r *registryRound) isAboutKilled(n health.Notice) bool {
	isNamed := func(g *gateway) bool { return strings.Contains(n.Title+n.Text, g.process.Load().name) }
	return n.Code == health.GatewaySilent.Code && !slices.ContainsFunc(r.gateways, isNamed)
}

// untilAllRefused waits until every gateway refuses all keys disabled so far.
func (r *registryRound) untilAllRefused() {
	for i := range r.gateways {
		poll(r.t, "all disabled keys are refused", func() bool { return !r.probe(i, r.endedSoFar()) })
	}
}

// isHealthy reports whether every gateway refuses all disabled keys and has no critical notice.
func (r *registryRound) isHealthy() bool {
	for i := range r.gateways {
		if r.look(i).Warns(r.processOf(i)) || r.probe(i, r.endedSoFar()) {
			return false
		}
	}
	return true
}

// renew renews a holder's lease and reports whether the request was decided. A real worker would abort after a refusal.
func (r *registryRound) renew(h keyHolder, gateway int) bool {
	sent := r.now()
	status := r.do(r.gateways[gateway].address, h.key, h.lease(http.MethodPatch), nil)
	if isUndecided(status) {
		return false
	}

	r.noteHolder(h, gateway, sent, status)
	return true
}

// noteHolder records the response that a holder received. A gateway doesn't wait for an unknown adopted key to show up,
// so it may refuse a new one until it has read the change.
func (r *registryRound) noteHolder(h keyHolder, gateway int, sent time.Duration, status int) {
	r.mu.Lock()
	defer r.mu.Unlock()

	switch mayBeNew := h.isAdopted && !h.knownAt[gateway] && sent < h.issued+r.seen.Limit; {
	case status == http.StatusOK:
		h.knownAt[gateway] = true
	case !mayBeNew:
		r.seen.Refusals = append(r.seen.Refusals, revocations.Refusal{Gateway: gateway, Status: status, Issued: h.issued, Sent: sent})
	}
}

func (r *registryRound) renewAll() {
	for _, h := range r.holdersSoFar() {
		for i := range r.gateways {
			poll(r.t, "a renewal is decided", func() bool { return r.renew(h, i) })
		}
	}
}
