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
	deadName    = "dead.example.test" // leads to no gateway
	hangingName = "slow.example.test" // its orders never end
	day         = 24 * time.Hour
)

// world is gateways with a store and an authority.
type world struct {
	t       *testing.T
	names   []string
	secrets [][]byte

	isBrief      bool          // true if gateways merge as often as real ones while they lack a certificate
	storeTimeout time.Duration // the gateways' setting
	storeLatency time.Duration // how long each call to the store takes

	mu       sync.Mutex
	random   *rand.Rand
	gateways []*node
	rows     lists.Storage
	store    storeState

	// How the authority behaves.
	lifetime        time.Duration
	failure         func(context.Context) error // if it isn't nil, it ends every call
	refusesReplaces bool
	refusedAccounts map[string]bool // by thumbprint
	adviceInterval  time.Duration   // its Retry-After; 0 if the authority gives no advice
	urgentBefore    time.Time       // it asks to replace older certificates at once

	// What the authority has seen.
	attempts  []*attempt
	questions []time.Time // requests for advice
}

// attempt is an order, as the authority sees it.
type attempt struct {
	orderRequest
	began, ended time.Time
	err          error
	isIssued     bool
}

// inWorld runs a test with a fake clock. The authority issues certificates with this lifetime.
func inWorld(t *testing.T, lifetime time.Duration, names []string, test func(w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{
			t: t, names: names, secrets: [][]byte{[]byte("first secret")}, random: rand.New(rand.NewPCG(1, 1)),
			rows: lists.InMemory(), lifetime: lifetime, refusedAccounts: map[string]bool{},
		}
		defer func() { // before the folders are deleted
			for _, g := range w.running() {
				g.stop()
			}
			time.Sleep(time.Minute) // a last merge with a frozen store outlasts stop
		}()
		test(w)
	})
}

// change changes the world while gateways are running.
func (w *world) change(apply func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	apply()
}

// locked returns a value of the world while gateways are running.
func locked[T any](w *world, read func() T) T {
	w.mu.Lock()
	defer w.mu.Unlock()
	return read()
}

func (w *world) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (w *world) running() []*node {
	return locked(w, func() []*node { return slices.Clone(w.gateways) })
}

func (w *world) setStore(s storeState) { w.change(func() { w.store = s }) }

func (w *world) failWith(err error) {
	w.change(func() { w.failure = func(context.Context) error { return err } })
}

func (w *world) endFailure() { w.change(func() { w.failure = nil }) }

func (w *world) attemptsFor(name string) (all []attempt) {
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
func (w *world) wantAttempts(when, name string, want int) {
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

func (w *world) order(ctx context.Context, request orderRequest) (chainAndKey string, err error) {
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

// validate sends a challenge to any gateway, as a load balancer would.
func (w *world) validate(ctx context.Context, request orderRequest) error {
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

func (w *world) advise(ctx context.Context, leaf *x509.Certificate) (advice, error) {
	w.mu.Lock()
	w.questions = append(w.questions, time.Now())
	fail := w.failure
	interval := w.adviceInterval
	isUrgent := leaf.NotBefore.Before(w.urgentBefore)
	w.mu.Unlock()

	at := leaf.NotAfter.Add(-time.Minute) // later than the gateway's own time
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

	world     *world
	isCut     atomic.Bool
	isDistant atomic.Bool // true if it loses every race for a claim
}

func (l *link) reach(ctx context.Context) (lists.Storage, storeState, error) {
	if l.isDistant.Load() {
		time.Sleep(50 * time.Millisecond)
	}

	if latency := locked(l.world, func() time.Duration { return l.world.storeLatency }); latency > 0 && !wait.Sleep(ctx, latency) {
		return nil, storeWorks, ctx.Err()
	}

	rows := locked(l.world, func() lists.Storage { return l.world.rows })
	state := locked(l.world, func() storeState { return l.world.store })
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

	world *world
	link  *link
	end   func(deadline time.Time)

	isFirewalled atomic.Bool // true if its orders don't reach the authority
}

// ownAuthority is the authority, as one gateway reaches it.
type ownAuthority struct {
	*world
	gateway *node
}

func (a ownAuthority) order(ctx context.Context, request orderRequest) (string, error) {
	if a.gateway.isFirewalled.Load() {
		return "", errRefused
	}
	return a.world.order(ctx, request)
}

// firewallNearest lets the first gateway win every race for a claim, and fail every order. It undoes that for false.
func (w *world) firewallNearest(isOn bool) {
	for i, g := range w.running() {
		g.isFirewalled.Store(isOn && i == 0)
		g.link.isDistant.Store(isOn && i > 0)
	}
}

// start starts a gateway with an empty folder.
func (w *world) start() *node { return w.startIn(w.t.TempDir()) }

func (w *world) startIn(folder string) *node {
	g := &node{world: w, link: &link{world: w}}
	g.Manager = New(Config{
		Names: w.names, Directory: directory, Folder: folder, Secrets: w.secrets, StoreTimeout: w.storeTimeout, Logger: slog.New(slog.DiscardHandler),
	})
	g.authority = ownAuthority{w, g}
	if !w.isBrief { // days without a certificate would take minutes with a merge in each second
		g.urgentInterval = mergeInterval
	}
	g.end = g.Start(g.link)
	w.change(func() { w.gateways = append(w.gateways, g) })
	return g
}

func (g *node) stop() {
	w := g.world
	w.change(func() { w.gateways = slices.DeleteFunc(w.gateways, func(other *node) bool { return other == g }) })
	g.end(time.Now().Add(w.storeTimeout))
}

func (g *node) restart() *node {
	g.stop()
	return g.world.startIn(g.config.Folder)
}

// crash stops a gateway so that neither the store nor the disk learns of it, and returns its folder.
func (g *node) crash() (folder string) {
	synctest.Wait()
	folder = g.world.t.TempDir()
	if err := os.CopyFS(folder, os.DirFS(g.config.Folder)); err != nil {
		g.world.t.Fatal(err)
	}

	g.link.isCut.Store(true)
	g.stop()
	return folder
}

// served returns the certificate that a client gets for a name, or nil if the client would refuse it.
func (g *node) served(name string) *x509.Certificate {
	certificate, err := g.Get(&tls.ClientHelloInfo{ServerName: name})
	if err != nil || certificate.Leaf.VerifyHostname(name) != nil || time.Now().After(certificate.Leaf.NotAfter) {
		return nil
	}
	return certificate.Leaf
}

// notObtained returns the details of the problem certificate_not_obtained about a subject, or "".
func (g *node) notObtained(subject string) string {
	for _, p := range g.Problems() {
		if p.Kind() == health.CertificateNotObtained && p.Subject == subject {
			return p.Details
		}
	}
	return ""
}
