package slots

import (
	"cmp"
	"container/heap"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const (
	simulatedSlots   = 6
	simulatedWorkers = 4
)

// simulation sends requests through Slots to a simulated API, handling them as the proxy does. It runs on synctest's
// fake clock and processes one event at a time, so a given seed always produces the same history.
type simulation struct {
	service  time.Duration // the API's mean time per request, and the unit for all other times
	workers  int           // number of requests that the API handles concurrently
	longTail bool          // true if a few requests take much longer than the others
	stops    bool          // true if the API stops work that the gateway has abandoned
	prompt   bool          // true if the gateway notices a disconnect immediately

	random *rand.Rand
	slots  *Slots
	began  time.Time
	end    time.Duration // when clients stop sending
	events events

	busy        int        // number of the API's workers that are busy
	backlog     []*request // the API's own queue
	pausedUntil time.Duration

	requests []*request // all requests, in the order of their arrival
	granted  []*request // in the order in which they got a slot

	mu          sync.Mutex
	justGranted []*request
}

// request is one simulated request. Its times are relative to the start of the simulation.
type request struct {
	id, client int
	arrived    time.Duration
	ended      time.Duration // when its client got the response or disconnected
	served     bool
	left       bool
	then       func(*request) // what its client does next; may be nil

	abort     func()
	slot      Slot // zero unless the request holds a slot
	abandoned bool // true once the gateway has noticed that the client disconnected
	isWorking bool // true while it occupies one of the API's workers
}

// simulate runs the events that setUp schedules, and those that follow from them.
func (s *simulation) simulate(t *testing.T, seed uint64, setUp func()) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s.service = cmp.Or(s.service, time.Second)
		s.workers = cmp.Or(s.workers, simulatedWorkers)
		s.random = rand.New(rand.NewPCG(seed, 0))
		s.slots = New(simulatedSlots)
		s.began = time.Now()
		setUp()

		for s.events.Len() > 0 {
			e := heap.Pop(&s.events).(event) //nolint:errcheck,forcetypeassert // the heap holds only events
			time.Sleep(e.at - s.now())
			e.happen()
			s.forwardGranted()
		}

		if used, waiting := s.slots.Used(), s.slots.Waiting(); used+waiting > 0 {
			t.Errorf("after all requests ended: got %d slots in use and %d requests waiting, want none", used, waiting)
		}
	})
}

func (s *simulation) now() time.Duration { return time.Since(s.began) }

// times returns n service times as a duration. If the service time is a whole number of seconds, the result is a
// multiple of a billionth of it, so that it scales exactly.
func (s *simulation) times(n float64) time.Duration {
	if s.service%time.Second == 0 {
		return time.Duration(n*1e9) * (s.service / time.Second)
	}
	return time.Duration(n * float64(s.service))
}

func (s *simulation) after(d time.Duration, happen func()) {
	s.events.scheduled++
	heap.Push(&s.events, event{at: s.now() + d, number: s.events.scheduled, happen: happen})
}

// randomly calls send at random intervals, on average rate times per service time.
func (s *simulation) randomly(rate float64, send func()) {
	s.after(s.times(s.random.ExpFloat64()/rate), func() {
		if s.now() < s.end {
			send()
			s.randomly(rate, send)
		}
	})
}

// loop starts a worker that sends its next request as soon as the last one has ended.
func (s *simulation) loop(client int, patience float64) {
	s.after(s.times(s.random.Float64()/100), func() {
		if s.now() < s.end {
			s.send(client, patience, func(*request) { s.loop(client, patience) })
		}
	})
}

// send sends a request whose client disconnects after patience service times.
func (s *simulation) send(client int, patience float64, then func(*request)) {
	r := &request{id: len(s.requests), client: client, arrived: s.now(), then: then}
	s.requests = append(s.requests, r)
	s.after(s.times(patience), func() { s.leave(r) })

	go func() {
		slot, ok := s.slots.Acquire(address(client), time.Now(), func(abort func()) error {
			r.abort = abort
			return nil
		})
		if ok {
			s.mu.Lock()
			defer s.mu.Unlock()
			r.slot = slot
			s.justGranted = append(s.justGranted, r)
		}
	}()
}

// leave disconnects the request's client, unless it has already been served.
func (s *simulation) leave(r *request) {
	if r.served {
		return
	}
	r.left = true
	s.finish(r)

	if s.prompt {
		s.abandon(r)
		return
	}
	const poll = 200 * time.Millisecond
	s.after(poll+time.Duration(s.random.Int64N(int64(poll))), func() { s.abandon(r) })
}

// abandon is called when the gateway notices that a client has disconnected.
func (s *simulation) abandon(r *request) {
	r.abandoned = true
	if r.abort != nil {
		r.abort()
	}
	r.release(Lost)
	if s.stops {
		s.stopWork(r)
	}
}

func (s *simulation) finish(r *request) {
	r.ended = s.now()
	if r.then != nil {
		s.after(0, func() { r.then(r) })
	}
}

func (r *request) release(outcome Outcome) {
	r.slot.Release(outcome)
	r.slot = Slot{}
}

// forwardGranted sends the API the requests that were just granted a slot.
func (s *simulation) forwardGranted() {
	const longWait = 400 * time.Millisecond // after a longer wait, the proxy checks for a disconnect before sending

	for synctest.Wait(); len(s.justGranted) > 0; synctest.Wait() {
		s.mu.Lock()
		granted := s.justGranted
		s.justGranted = nil
		s.mu.Unlock()

		slices.SortFunc(granted, func(a, b *request) int { return a.id - b.id })
		s.granted = append(s.granted, granted...)
		for _, r := range granted {
			if r.left && s.now()-r.arrived > longWait {
				r.release(Unused)
			} else {
				s.backlog = append(s.backlog, r)
			}
		}
		s.startWork()
	}
}

// startWork assigns the oldest requests in the API's own queue to its free workers.
func (s *simulation) startWork() {
	for s.busy < s.workers && len(s.backlog) > 0 {
		r := s.backlog[0]
		s.backlog = s.backlog[1:]
		if r.abandoned && s.stops {
			continue
		}

		s.busy++
		r.isWorking = true
		s.after(s.work(), func() { s.respond(r) })
	}
}

// work returns the time that the API needs for a request.
func (s *simulation) work() time.Duration {
	if s.longTail {
		return s.times(s.random.ExpFloat64())
	}
	return s.service
}

func (s *simulation) respond(r *request) {
	if pause := s.pausedUntil - s.now(); pause > 0 {
		s.after(pause, func() { s.respond(r) })
		return
	}

	s.stopWork(r)
	if r.left { // the proxy checks the client's socket when the response begins
		r.release(Lost)
		return
	}

	r.served = true
	r.release(Finished)
	s.finish(r)
}

func (s *simulation) stopWork(r *request) {
	if r.isWorking {
		r.isWorking = false
		s.busy--
		s.startWork()
	}
}

type event struct {
	at     time.Duration
	number int // breaks ties between simultaneous events
	happen func()
}

// events is a heap, with the next event first.
type events struct {
	all       []event
	scheduled int
}

func (e *events) Len() int      { return len(e.all) }
func (e *events) Swap(i, j int) { e.all[i], e.all[j] = e.all[j], e.all[i] }
func (e *events) Push(x any)    { e.all = append(e.all, x.(event)) } //nolint:errcheck,forcetypeassert // only events are pushed

func (e *events) Less(i, j int) bool {
	a, b := &e.all[i], &e.all[j]
	return cmp.Or(cmp.Compare(a.at, b.at), a.number-b.number) < 0
}

func (e *events) Pop() any {
	last := e.all[len(e.all)-1]
	e.all = e.all[:len(e.all)-1]
	return last
}
