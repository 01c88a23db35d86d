package e2e

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// balancers holds functions that start a load balancer with default options in front of two gateways and return its
// address.
var balancers = map[string]func(t *testing.T, one, two string) string{
	// Without option abortonclose, haproxy keeps the gateway's connection open after the client has closed its own.
	"haproxy": func(t *testing.T, one, two string) string {
		return startHAProxyWith(t, "server one "+one, "server two "+two)
	},
	"nginx": func(t *testing.T, one, two string) string {
		upstream := fmt.Sprintf("upstream gateways { server %s; server %s; }", one, two)
		return fixture.StartNginx(t, "location / { proxy_pass http://gateways; }", upstream).Address
	},
}

// startHAProxyWith starts haproxy with the given lines appended to its listen section, and returns its address.
func startHAProxyWith(t *testing.T, lines ...string) string {
	address := redistest.FreeAddr(t)
	config := harness.WriteFile(t, "haproxy.cfg", fmt.Sprintf(`
		defaults
			mode http
			maxconn 100
			timeout connect 5s
			timeout client 1m
			timeout server 1m
		listen gateways
			bind %s
			%s`+"\n", address, strings.Join(lines, "\n")))
	return harness.StartServer(t, exec.CommandContext(t.Context(), "haproxy", "-db", "-f", config), address).Address //nolint:gosec // our own arguments
}

// eachBalancer runs test once per load balancer. url is the balancer's URL, and direct is a client that bypasses it.
func eachBalancer(t *testing.T, store string, test func(t *testing.T, direct *harness.Client, url string)) {
	project := uuid.New()
	shared, _ := queueStores[store](t)
	shared["GATEWAY_JWT_SECRET"] = harness.NewSecret()
	shared["GATEWAY_POLICY_FILE"] = fixture.Unlimited(t, project)
	one, two := harness.Start(t, shared), harness.Start(t, shared)

	for name, startBalancer := range balancers {
		t.Run(store+"/"+name, func(t *testing.T) {
			address := startBalancer(t, strings.TrimPrefix(one.URL, "http://"), strings.TrimPrefix(two.URL, "http://"))
			test(t, one.Client(t, project), "http://"+address)
		})
	}
}

// Parameters for deadlineCallers.
const (
	callersPerLanguage = 3
	callerDeadline     = 1500 * time.Millisecond
	callerWork         = 10 * time.Millisecond
)

// deadlineCallers is a group of callers that repeatedly acquire a lock and give up on each attempt at a deadline.
type deadlineCallers struct {
	url, credential, key string
	slots                int

	mu    sync.Mutex
	calls map[string][]deadlineCall // by language
}

type deadlineCall struct {
	started time.Time
	gotLock bool
}

func (d *deadlineCallers) add(language string, call deadlineCall) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.calls[language] = append(d.calls[language], call)
}

// count returns how many calls started after the given time, and how many of those failed.
func (d *deadlineCallers) count(language string, after time.Time) (all, failed int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, call := range d.calls[language] {
		if !call.started.After(after) {
			continue
		}
		all++
		if !call.gotLock {
			failed++
		}
	}
	return all, failed
}

// runInGo runs one Go caller. When ctx is done, the caller finishes its current call and returns.
func (d *deadlineCallers) runInGo(ctx context.Context, t *testing.T) {
	client := locks.New(d.url, d.credential)
	var options []locks.Option
	if d.slots > 0 {
		options = append(options, locks.Slots(d.slots))
	}

	for ctx.Err() == nil {
		call := deadlineCall{started: time.Now()}
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), callerDeadline)
		err := client.WithLock(limited, d.key, func(context.Context, *locks.Lease) error {
			call.gotLock = true
			time.Sleep(callerWork)
			return nil
		}, options...)
		cancel()
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
			return
		}
		d.add("Go", call)
	}
}

// runInJavaScript runs all the JavaScript callers in one process. When ctx is done, it closes their stdin, and they
// finish their current calls.
func (d *deadlineCallers) runInJavaScript(ctx context.Context, t *testing.T) {
	input, endInput := io.Pipe()
	context.AfterFunc(ctx, func() { _ = endInput.Close() })
	node := exec.CommandContext(t.Context(), "node", "testdata/deadline/main.mjs")
	node.Stdin = input
	node.Stderr = os.Stderr
	node.Env = append(os.Environ(), "LOCKS_URL="+d.url, "LOCKS_KEY="+d.credential, "LOCK="+d.key,
		fmt.Sprint("SLOTS=", d.slots), fmt.Sprint("CALLERS=", callersPerLanguage),
		fmt.Sprint("DEADLINE_MS=", callerDeadline.Milliseconds()), fmt.Sprint("WORK_MS=", callerWork.Milliseconds()))
	output, err := node.StdoutPipe()
	if err = errors.Join(err, node.Start()); err != nil {
		t.Error(err)
		return
	}

	for lines := bufio.NewScanner(output); lines.Scan(); {
		var started int64
		var gotLock bool
		if _, err := fmt.Sscan(lines.Text(), &started, &gotLock); err != nil {
			t.Errorf("node printed %q, want a start time and a boolean", lines.Text())
		}
		d.add("JavaScript", deadlineCall{time.UnixMilli(started), gotLock})
	}
	if err := node.Wait(); err != nil {
		t.Errorf("node: %v", err)
	}
}

// A slow holder must not leave the lock stalled, even though every waiter queued behind it may have given up.
func TestBalancer_TimedOutWaitersDoNotStallLock(t *testing.T) {
	testkit.Long(t)
	for _, store := range []string{"redis", "postgres"} {
		eachBalancer(t, store, func(t *testing.T, direct *harness.Client, url string) {
			for _, count := range []int{0, 2} {
				t.Run(fmt.Sprint(count, " slots"), func(t *testing.T) {
					// A busy machine can stall for longer than the deadline, but is unlikely to do so in every round.
					for range 3 {
						callers := &deadlineCallers{url: url, credential: direct.Credential, key: uuid.NewString(), slots: count}
						if callers.outlastSlowHolder(t, direct) {
							return
						}
					}
					t.Error("in each of three rounds, fewer than 95% of the calls got the lock")
				})
			}
		})
	}
}

// outlastSlowHolder reports whether at least 95% of each language's calls get the lock after a slow holder releases it.
func (d *deadlineCallers) outlastSlowHolder(t *testing.T, direct *harness.Client) bool {
	slow, keys := uuid.New(), slots.RangeOf(d.key, d.slots).Keys()
	for _, key := range keys {
		direct.Acquire(key, slow, 600).Granted(http.StatusCreated)
	}

	d.calls = map[string][]deadlineCall{}
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() { d.runInJavaScript(ctx, t) })
	for range callersPerLanguage {
		running.Go(func() { d.runInGo(ctx, t) })
	}

	time.Sleep(3 * time.Second)
	testkit.Eventually(t, "the JavaScript callers have given up too", func() bool {
		_, failed := d.count("JavaScript", time.Time{})
		return failed >= callersPerLanguage
	})
	for _, key := range keys {
		direct.Release(key, slow).Want(http.StatusNoContent, "")
	}
	released := time.Now()

	for _, language := range []string{"Go", "JavaScript"} {
		var all, failed int
		testkit.Eventually(t, "there are enough calls", func() bool {
			all, failed = d.count(language, released)
			return all >= 100 || failed > 5
		})
		t.Logf("%s: %d of %d calls got the lock", language, all-failed, all)
		if failed*100 > all*5 {
			return false
		}
	}
	return true
}

func TestBalancer_InterruptedCommandGetsNoLock(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachBalancer(t, "redis", func(t *testing.T, direct *harness.Client, url string) {
		holder := uuid.New()
		direct.Acquire("deploy", holder, 600).Granted(http.StatusCreated)
		waiter := harness.Command(t, harness.Settings{"LOCKS_URL": url, "LOCKS_KEY": direct.Credential},
			"locks", "acquire", "deploy", "--ttl", "30m", "--wait", "1h", "--save", filepath.Join(t.TempDir(), "lease"))
		if err := waiter.Start(); err != nil {
			t.Fatal(err)
		}
		direct.UntilWaiting("deploy", 1)

		if err := waiter.Process.Signal(syscall.SIGINT); err != nil {
			t.Fatal(err)
		}
		if waiter.Wait() == nil {
			t.Error("the interrupted command succeeded, want an error")
		}
		direct.Release("deploy", holder).Want(http.StatusNoContent, "")
		direct.Read("deploy").Free()
	})
}

// The manual's test has to distinguish a balancer that propagates a disconnect from one that doesn't.
func TestBalancer_DocumentedDisconnectTest(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	g := harness.Start(t, nil)
	server := "server one " + strings.TrimPrefix(g.URL, "http://")

	broken, correct, holder := g.Client(t, uuid.New()), g.Client(t, uuid.New()), uuid.New()
	broken.Acquire("test", holder, 600).Granted(http.StatusCreated)
	correct.Acquire("test", holder, 600).Granted(http.StatusCreated)
	brokenBalancer := startHAProxyWith(t, server)
	correctBalancer := startHAProxyWith(t, "option abortonclose", server)

	// Kill the waiter behind the broken balancer first. If it's still queued later, the other wait can't have just timed out.
	killDocumentedWaiter(t, broken, brokenBalancer)
	killDocumentedWaiter(t, correct, correctBalancer)
	time.Sleep(3 * time.Second) // as long as the manual says to wait

	testkit.Eventually(t, "the killed waiter leaves the queue with option abortonclose", func() bool {
		return !strings.Contains(correct.Read("test").Body, `"waiting"`)
	})
	if got := broken.Read("test").Body; !strings.Contains(got, `"waiting":1`) {
		t.Errorf("killed a waiter without option abortonclose: got %s, want it still queued", got)
	}
}

// killDocumentedWaiter runs the manual's command through a balancer and kills it once it's queued for the "test" lock.
func killDocumentedWaiter(t *testing.T, direct *harness.Client, balancer string) {
	t.Helper()
	page, err := os.ReadFile("../docs/load-balancers.md")
	if err != nil {
		t.Fatal(err)
	}
	pattern := regexp.MustCompile("`gateway ([a-z ]+ test [^`]+)`")
	command := pattern.FindStringSubmatch(string(page))
	if command == nil {
		t.Fatalf("load-balancers.md has no command that matches %s", pattern)
	}

	environ := direct.Environ()
	environ["LOCKS_URL"] = "http://" + balancer
	waiter := harness.Command(t, environ, strings.Fields(command[1])...)
	if err := waiter.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = waiter.Process.Kill()
		_ = waiter.Wait()
	}()
	direct.UntilWaiting("test", 1)
}

func TestWaiting_ClientThatDisconnectsFromFrozenGatewayGetsNoLock(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	g := harness.Start(t, nil)
	c, id := g.Client(t, uuid.New()), uuid.NewString()
	g.Signal(syscall.SIGSTOP)
	conn := harness.Connect(t, g)
	fmt.Fprintf(conn, "POST /locks/key/lease HTTP/1.1\r\nHost: gateway\r\nPrefer: wait=55\r\n%s: %s\r\n%s: Bearer %s\r\n%s: %s\r\n%s\r\n%s",
		harness.RequestIDHeader, id, harness.AuthorizationHeader, c.Credential, harness.LockTokenHeader, uuid.New(),
		harness.LengthHeader(harness.TTLBody(600)), harness.TTLBody(600))
	harness.HangUp(conn)
	g.Signal(syscall.SIGCONT)

	g.AuditLines(t, id, 1)[0].WantFields(t, harness.Record{"code": "lock_held"})
	c.Read("key").Free()
}
