package traffic

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
)

// patience is the time within which a problem has to begin or end. Other gateways learn of it a few seconds later.
const patience = 80

// world is a gateway's Watch on a fake clock, with the usage of all gateways.
type world struct {
	*Watch
	t *testing.T

	mu            sync.Mutex
	usage         map[uuid.UUID]int64
	usageErr      error
	reads         int // reads of all projects
	mostAsked     int // most projects in any other read
	blocked       map[uuid.UUID]bool
	secretsDiffer bool
}

func inWorld(t *testing.T, test func(*world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, usage: map[uuid.UUID]int64{}, blocked: map[uuid.UUID]bool{}}
		w.start()
		defer func() { _ = w.Close() }()
		test(w)
	})
}

func (w *world) start() {
	w.Watch = Start(Config{
		Logger: slog.New(slog.DiscardHandler),
		Usage: func(_ context.Context, among []uuid.UUID) (requests map[uuid.UUID]int64, err error) {
			w.set(func() {
				requests, err = maps.Clone(w.usage), w.usageErr
				if among == nil {
					w.reads++
					return
				}
				w.mostAsked = max(w.mostAsked, len(among))
				maps.DeleteFunc(requests, func(project uuid.UUID, _ int64) bool { return !slices.Contains(among, project) })
			})
			return requests, err
		},
		SecretsDiffer: func(context.Context) (differ bool) {
			w.set(func() { differ = w.secretsDiffer })
			return differ
		},
		IsBlocked: func(project uuid.UUID) (blocked bool) {
			w.set(func() { blocked = w.blocked[project] })
			return blocked
		},
	})
}

func (w *world) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) restart() {
	_ = w.Close()
	w.start()
}

// customers returns new projects that this gateway has just admitted.
func (w *world) customers(n int) []uuid.UUID {
	all := madeUp(n)
	w.send(Admitted, all)
	return all
}

func madeUp(n int) (all []uuid.UUID) {
	for range n {
		all = append(all, uuid.New())
	}
	return all
}

func (w *world) send(verdict Verdict, projects []uuid.UUID) {
	for _, project := range projects {
		w.Checked(project, verdict)
	}
	if verdict == Admitted {
		w.admitElsewhere(projects)
	}
}

func (w *world) admitElsewhere(projects []uuid.UUID) {
	w.set(func() {
		for _, project := range projects {
			w.usage[project]++
		}
	})
}

func (w *world) forward(prefix string, outcome Outcome, n int) {
	for range n {
		w.Forwarded(prefix, outcome)
	}
}

// second lets a second pass after some requests, and returns the problems.
func (w *world) second(requests func()) []health.Problem {
	requests()
	time.Sleep(time.Second)
	synctest.Wait()
	return w.Problems()
}

func (w *world) wantCalm(seconds int, requests func(second int)) {
	w.t.Helper()
	for i := range seconds {
		if problems := w.second(func() { requests(i) }); len(problems) > 0 || w.ShutOut() > 0 {
			w.t.Fatalf("after %d s: got the false alarm %v, and %d projects shut out", i+1, problems, w.ShutOut())
		}
	}
}

func (w *world) wantProblem(requests func(), texts ...string) {
	w.t.Helper()
	var problems []health.Problem
	for i := 0; i < patience && len(problems) == 0; i++ {
		problems = w.second(requests)
	}
	if len(problems) != 1 {
		w.t.Fatalf("got the problems %v, want one within %d s", problems, patience)
	}

	for _, text := range texts {
		if got := problems[0].String() + " " + problems[0].Link; !strings.Contains(got, text) {
			w.t.Errorf("got the problem %q, want %q in it", got, text)
		}
	}
}

func (w *world) wantEnd(requests func()) {
	w.t.Helper()
	for range patience {
		if len(w.second(requests)) == 0 {
			return
		}
	}
	w.t.Fatalf("%d s after the cause ended, got the problems %v, want none", patience, w.Problems())
}

func TestFailing_BeginsAndEnds(t *testing.T) {
	for outcome := ServerError; outcome < outcomes; outcome++ {
		inWorld(t, func(w *world) {
			works := func() { w.forward("/orders", Responded, 2) }
			fails := func() {
				w.forward("/orders", outcome, 2)
				w.forward("/busy", Responded, 100)
			}

			w.wantCalm(120, func(int) { works() })
			w.wantProblem(fails, health.RouteFailing+": ", "requests to /orders", failures[outcome].cause, "path=%2Forders", "status="+failures[outcome].status)
			w.wantEnd(works)
			w.wantProblem(fails)
			w.wantEnd(func() {})
		})
	}
}

func TestFailing_NeedsOverHalfOfTwentyRequests(t *testing.T) {
	inWorld(t, func(w *world) {
		w.forward("/few", ServerError, 19)
		w.forward("/half", ServerError, 500)
		w.forward("/half", Responded, 500)
		w.wantCalm(120, func(int) {})
		if left := len(*w.routes.byPrefix.Load()); left > 0 {
			t.Errorf("%d idle routes are still in memory, want none", left)
		}

		w.forward("", Responded, 9)
		w.forward("", ServerError, 5)
		w.forward("", TimedOut, 6)
		w.wantProblem(func() {}, "11 of 20 requests to GATEWAY_UPSTREAM", "didn't respond in time")
	})
}

func TestFailing_NamesTheWorstRoutes(t *testing.T) {
	inWorld(t, func(w *world) {
		for i := range 10 {
			w.forward(fmt.Sprint("/r", i), Broken, 20+i)
		}
		w.wantProblem(func() {}, ": 29 of 29 requests to /r9", "/r7 failed in the last minute, mostly because "+failures[Broken].cause+"; 10 routes fail in all")
	})
}

func TestRefused_BeginsAndEnds(t *testing.T) {
	for _, c := range []struct {
		name           string
		total, refused int
		verdict        Verdict
		want           string
	}{
		{"policy has lost most projects", 501, 492, Unlisted, "492 of 501 projects were refused in the last minute, mostly because the policy doesn't list"},
		{"secret was replaced", 500, 500, WronglySigned, "wrongly signed"},
		{"three of five", 5, 3, WronglySigned, "status=401"},
		{"only customer", 1, 1, Unlisted, "status=403"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				all := w.customers(c.total)
				refuse := func() {
					w.send(c.verdict, all[:c.refused])
					w.send(Admitted, all[c.refused:])
				}

				w.wantProblem(refuse, health.CustomersRefused, c.want)
				if w.ShutOut() != c.refused {
					t.Errorf("ShutOut returned %d, want %d", w.ShutOut(), c.refused)
				}
				w.wantEnd(func() { w.send(Admitted, all) })
				w.wantProblem(refuse)
				w.wantEnd(func() {})
			})
		})
	}
}

func TestRefused_AfterRestartInAFloodOfMadeUpIDs(t *testing.T) {
	inWorld(t, func(w *world) {
		all := w.customers(3)
		w.restart()
		flood := madeUp(2 * shardCount * maxClaimed)
		w.send(WronglySigned, flood)
		for i := range w.projects.shards {
			if size := len(w.projects.shards[i].seen); size > maxClaimed {
				t.Fatalf("a shard has %d made-up projects, want at most %d", size, maxClaimed)
			}
		}

		w.wantProblem(func() {
			w.send(WronglySigned, flood)
			w.send(WronglySigned, all)
		}, "3 of 3")
	})
}

func TestRefused_OnlyThisGatewayHasAWrongSecret(t *testing.T) {
	inWorld(t, func(w *world) {
		all := w.customers(3)
		w.set(func() { w.secretsDiffer = true })
		w.wantProblem(func() {
			w.send(WronglySigned, all)
			w.admitElsewhere(all)
		}, "wrongly signed")
	})
}

func TestRefused_NoFalseAlarm(t *testing.T) {
	for name, requests := range map[string]func(w *world, five []uuid.UUID, second int){
		"idle gateway":        func(*world, []uuid.UUID, int) {},
		"garbage tokens":      func(w *world, _ []uuid.UUID, _ int) { w.send(WronglySigned, madeUp(20)) },
		"unlisted strangers":  func(w *world, _ []uuid.UUID, _ int) { w.send(Unlisted, madeUp(20)) },
		"two former projects": func(w *world, five []uuid.UUID, _ int) { w.send(Unlisted, five[:2]) },
		"as many are admitted": func(w *world, five []uuid.UUID, _ int) {
			w.send(Unlisted, five[:3])
			w.send(Admitted, append(madeUp(1), five[3:]...))
		},
		"suspended customers with old keys": func(w *world, five []uuid.UUID, _ int) {
			w.set(func() { w.blocked = map[uuid.UUID]bool{five[0]: true, five[1]: true, five[2]: true} })
			w.send(WronglySigned, five[:3])
		},
		"forged ids of admitted customers": func(w *world, five []uuid.UUID, second int) {
			w.set(func() { w.secretsDiffer = true }) // so that only this gateway's own admissions help
			if second%50 == 0 {
				w.send(Admitted, five)
			}
			w.send(WronglySigned, five)
		},
		"forged ids of another gateway's customers": func(w *world, five []uuid.UUID, second int) {
			if second%45 == 0 {
				w.admitElsewhere(five)
			}
			w.send(WronglySigned, five)
		},
		"forged ids after made-up ones": func(w *world, five []uuid.UUID, second int) {
			w.admitElsewhere(five)
			w.send(WronglySigned, madeUp(1))
			if second > 200 {
				w.send(WronglySigned, five)
			}
		},
		"forged ids during restarts": func(w *world, five []uuid.UUID, second int) {
			switch second % 45 {
			case 0:
				w.restart()
			case 40:
				w.send(Admitted, five)
			}
			w.send(WronglySigned, five)
		},
		"forged ids while usage can't be read": func(w *world, five []uuid.UUID, second int) {
			if second == 20 {
				w.set(func() { w.usageErr = errors.New("connection refused") })
			}
			w.send(WronglySigned, five)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				five := w.customers(5)
				w.wantCalm(300, func(second int) { requests(w, five, second) })
			})
		})
	}
}

func TestWatch_CostsLittleWhileAllIsWell(t *testing.T) {
	inWorld(t, func(w *world) {
		project := w.customers(1)[0]
		allocations := testing.AllocsPerRun(100, func() {
			w.Checked(project, Admitted)
			w.Forwarded("/orders", Responded)
		})
		w.wantCalm(120, func(int) {})

		if allocations > 0 || w.reads > 0 {
			t.Errorf("a request made %v allocations, and usage was read %d times; want neither", allocations, w.reads)
		}
		if left := len(w.projects.shardOf(project).seen); left > 0 {
			t.Errorf("%d idle projects are still in memory, want none", left)
		}
	})
}

func TestWatch_MadeUpIDsCauseFewReads(t *testing.T) {
	for name, c := range map[string]struct {
		pause, ids int // seconds between two bursts, and ids in each
		err        error
	}{
		"one a minute":        {pause: 59, ids: 1},
		"with calm between":   {pause: 90, ids: 1},
		"many":                {pause: 59, ids: 3 * maxAsked},
		"usage can't be read": {pause: 59, ids: 1, err: context.DeadlineExceeded},
	} {
		inWorld(t, func(w *world) {
			w.customers(5)
			w.set(func() { w.usageErr = c.err })
			w.wantCalm(1800, func(second int) {
				if second%c.pause == 0 {
					w.send(WronglySigned, madeUp(c.ids))
				}
			})

			if w.reads > 3 || w.mostAsked > maxAsked {
				t.Errorf("%s: got %d reads of all projects in 30 minutes, and up to %d ids in one read; want at most 3 reads and %d ids", name, w.reads, w.mostAsked, maxAsked)
			}
		})
	}
}

func TestRefused_BeginsInTimeAfterMadeUpIDs(t *testing.T) {
	for _, areNew := range []bool{false, true} {
		inWorld(t, func(w *world) {
			all := madeUp(3)
			if !areNew {
				w.admitElsewhere(all)
			}
			w.wantCalm(200, func(int) { w.send(WronglySigned, madeUp(1)) })

			w.send(Admitted, all)
			w.wantProblem(func() { w.send(WronglySigned, append(madeUp(1), all...)) }, "3 of 3")
		})
	}
}
