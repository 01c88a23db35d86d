package autotls

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/wait"
)

const (
	directory   = "https://authority.test/directory"
	api         = "api.example.test"
	deadName    = "dead.example.test" // doesn't point to any gateway
	hangingName = "slow.example.test" // orders for this name hang
	day         = 24 * time.Hour
)

// simulation is a set of gateways with a fake store and a fake certificate authority (CA).
type simulation struct {
	t       *testing.T
	names   []string
	secrets [][]byte

	usesRealMergeRate bool          // if true, gateways that lack a certificate merge as often as real ones do
	storeTimeout      time.Duration // the gateways' StoreTimeout
	storeLatency      time.Duration // how long each call to the store takes

	mu       sync.Mutex
	random   *rand.Rand
	gateways []*node
	rows     lists.Storage
	store    storeState

	// How the authority behaves.
	lifetime        time.Duration
	failure         func(context.Context) error // if set, every call fails with its result
	refusesReplaces bool
	refusedAccounts map[string]bool // by thumbprint
	adviceInterval  time.Duration   // Retry-After for renewal advice, or 0 if the CA gives none
	urgentBefore    time.Time       // the CA advises immediate renewal of certificates issued before this time

	// What the authority has seen.
	attempts       []*attempt
	adviceRequests []time.Time // when gateways asked for renewal advice
}

// attempt is an order, as the authority sees it.
type attempt struct {
	orderRequest
	began, ended time.Time
	err          error
	isIssued     bool
}

// simulate runs a test with a fake clock. The CA issues certificates with the given lifetime.
func simulate(t *testing.T, lifetime time.Duration, names []string, test func(w *simulation)) {
	synctest.Test(t, func(t *testing.T) {
		w := &simulation{
			t: t, names: names, secrets: [][]byte{[]byte("first secret")}, random: rand.New(rand.NewPCG(1, 1)),
			rows: lists.InMemory(), lifetime: lifetime, refusedAccounts: map[string]bool{},
		}
		defer func() { // runs before the temporary directories are deleted
			for _, g := range w.running() {
				g.stop()
			}
			time.Sleep(time.Minute) // with a frozen store, the final merge is still running when stop returns
		}()
		test(w)
	})
}

// change calls apply under the simulation's mutex, so it is safe while gateways are running.
func (w *simulation) change(apply func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	apply()
}

// locked returns the result of read, which it calls under the simulation's mutex.
func locked[T any](w *simulation, read func() T) T {
	w.mu.Lock()
	defer w.mu.Unlock()
	return read()
}

func (w *simulation) advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (w *simulation) running() []*node {
	return locked(w, func() []*node { return slices.Clone(w.gateways) })
}

func (w *simulation) setStore(s storeState) { w.change(func() { w.store = s }) }

func (w *simulation) failWith(err error) {
	w.change(func() { w.failure = func(context.Context) error { return err } })
}

func (w *simulation) endFailure() { w.change(func() { w.failure = nil }) }

func (w *simulation) attemptsFor(name string) (all []attempt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, a := range w.attempts {
		if a.name == name {
			all = append(all, *a)
		}
	}
	return all
}

// wantAttempts fails the test unless the authority has seen this many orders for a name.
func (w *simulation) wantAttempts(when, name string, want int) {
	w.t.Helper()
	if got := len(w.attemptsFor(name)); got != want {
		w.t.Errorf("%s, the authority has seen %d orders for %s, want %d", when, got, name, want)
	}
}

// The authority.

var errRefused = errors.New("connection refused")

func hang(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func (w *simulation) order(ctx context.Context, request orderRequest) (chainAndKey string, err error) {
	a := &attempt{orderRequest: request, began: time.Now()}
	w.change(func() { w.attempts = append(w.attempts, a) })
	defer w.change(func() {
		a.ended = time.Now()
		a.err = err
		a.isIssued = chainAndKey != ""
	})

	if err = w.validate(ctx, request); err != nil {
		return "", err
	}
	return issue(w.t, request.name, time.Now(), locked(w, func() time.Duration { return w.lifetime })), nil
}

// validate sends a challenge to a random gateway, as a load balancer would.
func (w *simulation) validate(ctx context.Context, request orderRequest) error {
	if fail := locked(w, func() func(context.Context) error { return w.failure }); fail != nil {
		return fail(ctx)
	}

	thumbprint := thumbprintOf(request.accountKey)
	switch {
	case request.name == hangingName:
		return hang(ctx)
	case locked(w, func() bool { return w.refusedAccounts[thumbprint] }):
		return errAccountRefused
	case locked(w, func() bool { return w.refusesReplaces }) && request.replaces != nil:
		return errors.New("another account has ordered the old certificate")
	case !wait.Sleep(ctx, validationTime):
		return ctx.Err()
	}

	gateways := w.running()
	if request.name == deadName || len(gateways) == 0 {
		return errRefused
	}

	response := httptest.NewRecorder()
	chosen := gateways[locked(w, func() int { return w.random.IntN(len(gateways)) })]
	chosen.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, "/.well-known/acme-challenge/token", nil))
	if response.Body.String() != "token."+thumbprint {
		return errors.New("the response to the challenge is for another account")
	}
	return nil
}

const validationTime = 5 * time.Second

func (w *simulation) advise(ctx context.Context, leaf *x509.Certificate) (advice, error) {
	w.mu.Lock()
	w.adviceRequests = append(w.adviceRequests, time.Now())
	fail := w.failure
	interval := w.adviceInterval
	isUrgent := leaf.NotBefore.Before(w.urgentBefore)
	w.mu.Unlock()

	at := leaf.NotAfter.Add(-time.Minute) // later than the gateway would renew on its own
	switch {
	case fail != nil:
		return advice{}, fail(ctx)
	case interval == 0:
		return advice{}, errors.ErrUnsupported
	case isUrgent:
		at = leaf.NotBefore
	}
	return advice{start: at, end: at.Add(time.Second), renewAt: at, askAt: time.Now().Add(interval)}, nil
}

var (
	issuedKey = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	serials   atomic.Int64
)

// issue returns a self-signed certificate with its key.
func issue(t *testing.T, name string, from time.Time, lifetime time.Duration) string {
	template := &x509.Certificate{SerialNumber: big.NewInt(serials.Add(1)), DNSNames: []string{name}, NotBefore: from, NotAfter: from.Add(lifetime)}
	certificate, certificateErr := x509.CreateCertificate(nil, template, template, issuedKey.Public(), issuedKey)
	key, keyErr := x509.MarshalPKCS8PrivateKey(issuedKey)
	if err := errors.Join(certificateErr, keyErr); err != nil {
		t.Error(err)
	}
	return fmt.Sprintf("%s%s", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
}

// The store.

type storeState string

const (
	storeWorks        storeState = ""
	storeIsDown       storeState = "is down"
	storeIsFrozen     storeState = "is frozen"
	storeIsFull       storeState = "is full"
	storeLosesReplies storeState = "loses its replies to writes"
)

// link is one gateway's connection to the store.
type link struct {
	lists.Storage // only Get and Swap are used

	simulation *simulation
	isCut      atomic.Bool
	isDistant  atomic.Bool // true if it loses every race for a claim
}

func (l *link) reach(ctx context.Context) (lists.Storage, storeState, error) {
	if l.isDistant.Load() {
		time.Sleep(50 * time.Millisecond)
	}

	if latency := locked(l.simulation, func() time.Duration { return l.simulation.storeLatency }); latency > 0 && !wait.Sleep(ctx, latency) {
		return nil, storeWorks, ctx.Err()
	}

	rows := locked(l.simulation, func() lists.Storage { return l.simulation.rows })
	state := locked(l.simulation, func() storeState { return l.simulation.store })
	switch {
	case state == storeIsDown || l.isCut.Load():
		return nil, state, errRefused
	case state == storeIsFrozen:
		return nil, state, hang(ctx)
	}
	return rows, state, nil
}

func (l *link) Get(ctx context.Context, list string, keys []lists.Key) ([][]byte, error) {
	rows, _, err := l.reach(ctx)
	if err != nil {
		return nil, err
	}
	return rows.Get(ctx, list, keys)
}

func (l *link) Swap(ctx context.Context, list string, perGroup int, changes []lists.Change) ([]lists.Outcome, error) {
	rows, state, err := l.reach(ctx)
	if err != nil {
		return nil, err
	}
	if state == storeIsFull {
		return nil, errors.New("out of memory")
	}

	outcomes, err := rows.Swap(ctx, list, perGroup, changes)
	if state == storeLosesReplies {
		return nil, context.DeadlineExceeded
	}
	return outcomes, err
}

// The gateways.

type node struct {
	*Manager

	simulation *simulation
	link       *link
	end        func(deadline time.Time)

	isFirewalled atomic.Bool // true if its orders don't reach the authority
}

// ownAuthority is one gateway's connection to the CA, which a firewall may block.
type ownAuthority struct {
	*simulation
	gateway *node
}

func (a ownAuthority) order(ctx context.Context, request orderRequest) (string, error) {
	if a.gateway.isFirewalled.Load() {
		return "", errRefused
	}
	return a.simulation.order(ctx, request)
}

// firewallNearest makes the first gateway win every race for a claim but fail every order. Passing false undoes this.
func (w *simulation) firewallNearest(isOn bool) {
	for i, g := range w.running() {
		g.isFirewalled.Store(isOn && i == 0)
		g.link.isDistant.Store(isOn && i > 0)
	}
}

// start starts a gateway with an empty certificate directory.
func (w *simulation) start() *node { return w.startIn(w.t.TempDir()) }

func (w *simulation) startIn(dir string) *node {
	g := &node{simulation: w, link: &link{simulation: w}}
	g.Manager = New(Config{
		Names: w.names, Directory: directory, Folder: dir, Secrets: w.secrets, StoreTimeout: w.storeTimeout, Logger: slog.New(slog.DiscardHandler),
	})
	g.authority = ownAuthority{w, g}
	if !w.usesRealMergeRate { // merging every second, it would take minutes to simulate days without a certificate
		g.urgentInterval = mergeInterval
	}
	g.end = g.Start(g.link)
	w.change(func() { w.gateways = append(w.gateways, g) })
	return g
}

func (g *node) stop() {
	w := g.simulation
	w.change(func() { w.gateways = slices.DeleteFunc(w.gateways, func(other *node) bool { return other == g }) })
	g.end(time.Now().Add(w.storeTimeout))
}

func (g *node) restart() *node {
	g.stop()
	return g.simulation.startIn(g.config.Folder)
}

// crash stops a gateway without letting it update the store or its files, and returns a copy of its directory.
func (g *node) crash() (dir string) {
	synctest.Wait()
	dir = g.simulation.t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(g.config.Folder)); err != nil {
		g.simulation.t.Fatal(err)
	}

	g.link.isCut.Store(true)
	g.stop()
	return dir
}

// served returns the certificate that a client gets for a name, or nil if the client would refuse it.
func (g *node) served(name string) *x509.Certificate {
	certificate, err := g.Get(&tls.ClientHelloInfo{ServerName: name})
	if err != nil || certificate.Leaf.VerifyHostname(name) != nil || time.Now().After(certificate.Leaf.NotAfter) {
		return nil
	}
	return certificate.Leaf
}

// notObtained returns the details of the certificate_not_obtained problem for a subject, or "" if there is none.
func (g *node) notObtained(subject string) string {
	for _, p := range g.Problems() {
		if p.Kind() == health.CertificateNotObtained && p.Subject == subject {
			return p.Details
		}
	}
	return ""
}
