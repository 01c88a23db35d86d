// Package changestest provides conformance tests for implementations of changes.Storage.
package changestest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/registry/changes"
)

var (
	acme   = uuid.UUID{1}
	globex = uuid.UUID{2}
	start  = time.Date(2026, 3, 31, 23, 59, 59, 0, time.UTC)
)

// Run runs the conformance tests. open must return two storages, possibly identical, that share a new, empty table.
func Run(t *testing.T, open func(*testing.T) (first, second changes.Storage)) {
	for name, test := range map[string]func(*testing.T, changes.Storage, changes.Storage){
		"Queries":                queries,
		"ReadChecksNeededChange": readChecksNeededChange,
		"AppendChecksLastChange": appendChecksLastChange,
		"OneOfManyAppendsWins":   OneOfManyAppendsWins,
		"LargeAppend":            largeAppend,
		"CanceledCalls":          canceledCalls,
		"VisitorEndsRead":        visitorEndsRead,
		"SlowReadStopsNothing":   slowReadStopsNothing,
	} {
		t.Run(name, func(t *testing.T) {
			first, second := open(t)
			test(t, first, second)
		})
	}
}

// After returns n changes that continue from last, each for a new project.
func After(last changes.Position, n int) []changes.Change {
	list := make([]changes.Change, n)
	for i := range list {
		number := last.Number + 1 + int64(i)
		list[i] = changes.Change{
			Position:  changes.Position{Number: number, Stamp: uuid.New()},
			Time:      start.Add(time.Duration(number) * time.Millisecond),
			RequestID: uuid.NewString(),
			By:        "manager",
			Project:   uuid.New(),
			State:     fmt.Appendf(nil, `{"name":"project-%d","plan":"free"}`, number),
		}
	}
	return list
}

// Fill adds n changes to an empty table and returns them.
func Fill(t testing.TB, s changes.Storage, n int) []changes.Change {
	t.Helper()
	list := After(changes.Position{}, n)
	wantAppend(t, s, changes.Position{}, list, nil)
	return list
}

// Read returns the changes that a query selects.
func Read(t testing.TB, s changes.Storage, q changes.Query) (list []changes.Change) {
	t.Helper()
	err := s.Read(t.Context(), q, func(c changes.Change) error {
		list = append(list, c)
		return nil
	})
	if err != nil {
		t.Fatalf("reading %+v: %v", q, err)
	}
	return list
}

// Want fails the test unless the table has exactly these changes.
func Want(t testing.TB, s changes.Storage, want []changes.Change) {
	t.Helper()
	got := Read(t, s, changes.Query{})
	if len(got) != len(want) {
		t.Fatalf("the table has %d changes, want %d", len(got), len(want))
	}
	for i := range want {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Fatalf("the table has\n%+v\nwant\n%+v", got[i], want[i])
		}
	}
}

func wantAppend(t testing.TB, s changes.Storage, last changes.Position, list []changes.Change, want error) {
	t.Helper()
	if err := s.Append(t.Context(), last, list); !errors.Is(err, want) {
		t.Fatalf("appending %d changes after %v: got %v, want %v", len(list), last, err, want)
	}
}

func queries(t *testing.T, writer, reader changes.Storage) {
	Want(t, reader, nil)

	list := After(changes.Position{}, 7)
	for i, subject := range []struct {
		project uuid.UUID
		keyID   string
	}{{acme, ""}, {acme, "key"}, {globex, ""}, {globex, "key"}, {acme, ""}, {acme, "key"}, {acme, `KEY "ü", {\}`}} {
		list[i].Project = subject.project
		list[i].KeyID = subject.keyID
	}
	list[0].State = []byte(`{ "z": 1.0, "z": "<\u0000ü\"'\\>",  "a": null }`) // wouldn't survive being parsed and re-encoded
	list[0].RequestID = ""
	list[5].Time = start // its writer's clock was behind
	wantAppend(t, writer, changes.Position{}, list, nil)
	Want(t, reader, list)

	for _, c := range []struct {
		query changes.Query
		want  []int64
	}{
		{changes.Query{From: 6}, []int64{6, 7}},
		{changes.Query{From: 8}, nil},
		{changes.Query{From: 2, Limit: 2}, []int64{2, 3}},
		{changes.Query{Project: globex}, []int64{3, 4}},
		{changes.Query{Project: acme, From: 2, Limit: 2}, []int64{2, 5}},
		{changes.Query{Project: uuid.New()}, nil},
		{changes.Query{NoKeys: true}, []int64{1, 3, 5}},
		{changes.Query{Project: globex, Needs: list[6].Position}, []int64{3, 4}},
		{changes.Query{Numbers: []int64{0, 2, 2, 7, 8}}, []int64{2, 7}},
		{changes.Query{Numbers: []int64{1}, Follows: true, Commits: true}, []int64{1}},
		{changes.Query{Numbers: []int64{7}, Probes: true}, []int64{7}},
		{changes.Query{Latest: true}, []int64{3, 4, 5, 6, 7}},
		{changes.Query{Latest: true, Project: acme, From: 6}, []int64{6, 7}},
		{changes.Query{Latest: true, NoKeys: true}, []int64{3, 5}},
	} {
		found := Read(t, reader, c.query)
		if c.query.Latest || len(c.query.Numbers) > 0 {
			slices.SortFunc(found, func(a, b changes.Change) int { return cmp.Compare(a.Number, b.Number) })
		}

		var got []int64
		for _, change := range found {
			got = append(got, change.Number)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v selects the changes %v, want %v", c.query, got, c.want)
		}
	}
}

func readChecksNeededChange(t *testing.T, writer, reader changes.Storage) {
	list := Fill(t, writer, 2)

	for _, lacked := range []changes.Position{{Number: 2, Stamp: uuid.New()}, {Number: 3, Stamp: list[1].Stamp}} {
		visits := 0
		err := reader.Read(t.Context(), changes.Query{Needs: lacked}, func(changes.Change) error {
			visits++
			return nil
		})
		if !errors.Is(err, changes.ErrMissingChange) || visits > 0 {
			t.Errorf("a read that needs %v gave %v after %d visits, want ErrMissingChange and none", lacked, err, visits)
		}
	}
}

func appendChecksLastChange(t *testing.T, first, second changes.Storage) {
	lost := changes.Position{Number: 2, Stamp: uuid.New()}
	wantAppend(t, second, lost, After(lost, 1), changes.ErrBehind)
	wantAppend(t, second, changes.Position{}, nil, nil)

	list := Fill(t, first, 2)
	for _, stale := range []changes.Position{{}, list[0].Position, lost, {Number: 3, Stamp: list[1].Stamp}} {
		wantAppend(t, second, stale, After(stale, 2), changes.ErrBehind)
		wantAppend(t, second, stale, nil, changes.ErrBehind)
	}
	wantAppend(t, second, list[1].Position, nil, nil)
	Want(t, first, list)

	more := After(list[1].Position, 1)
	wantAppend(t, second, list[1].Position, more, nil)
	Want(t, first, append(list, more...))
}

// OneOfManyAppendsWins checks that exactly one of several concurrent appends succeeds. It's part of Run and needs an empty table.
func OneOfManyAppendsWins(t *testing.T, first, second changes.Storage) {
	type result struct {
		list []changes.Change
		err  error
	}
	writers := []changes.Storage{first, second, first, second}

	var stored []changes.Change
	var last changes.Position
	for round := 1; round <= 20; round++ {
		results := make(chan result, len(writers))
		for _, s := range writers {
			list := After(last, 2)
			go func() { results <- result{list, s.Append(t.Context(), last, list)} }()
		}

		for range writers {
			if r := <-results; r.err == nil {
				stored = append(stored, r.list...)
			} else if !errors.Is(r.err, changes.ErrBehind) {
				t.Errorf("got %v, want success or ErrBehind", r.err)
			}
		}
		if len(stored) != 2*round {
			t.Fatalf("after %d rounds of simultaneous appends, %d have succeeded, want one in each round", round, len(stored)/2)
		}
		last = stored[len(stored)-1].Position
	}
	Want(t, first, stored)
}

func largeAppend(t *testing.T, writer, reader changes.Storage) {
	Want(t, reader, Fill(t, writer, 10_001))
}

func canceledCalls(t *testing.T, s, _ changes.Storage) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()

	if err := s.Append(canceled, changes.Position{}, After(changes.Position{}, 1)); !errors.Is(err, changes.ErrNotApplied) {
		t.Errorf("Append with a canceled context: got %v, want ErrNotApplied", err)
	}
	if err := s.Read(canceled, changes.Query{}, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("Read with a canceled context: got %v, want context.Canceled", err)
	}
	Want(t, s, nil)
}

func visitorEndsRead(t *testing.T, s, _ changes.Storage) {
	list := Fill(t, s, 3)

	enough := errors.New("enough")
	visits := 0
	err := s.Read(t.Context(), changes.Query{}, func(changes.Change) error {
		visits++
		return enough
	})
	if !errors.Is(err, enough) || visits != 1 {
		t.Errorf("got %v after %d visits, want the visitor's error after the first", err, visits)
	}
	Want(t, s, list)
}

// slowReadStopsNothing checks that stalled searches don't block appends or follower reads, and that they still see a
// consistent snapshot.
func slowReadStopsNothing(t *testing.T, s, _ changes.Storage) {
	list := Fill(t, s, 2)

	const searches = 2
	hanging := make(chan struct{}, searches)
	resume := make(chan struct{})
	seen := make(chan int, searches)
	for range searches {
		go func() {
			visits := 0
			_ = s.Read(t.Context(), changes.Query{Limit: 1000}, func(changes.Change) error { // an error shows up as a wrong count
				if visits++; visits == 1 {
					hanging <- struct{}{}
					<-resume
				}
				return nil
			})
			seen <- visits
		}()
		<-hanging
	}

	more := After(list[1].Position, 1000) // enough to make a file grow
	wantAppend(t, s, list[1].Position, more, nil)
	if got := Read(t, s, changes.Query{From: more[0].Number, Limit: 1001, Follows: true}); len(got) != len(more) {
		t.Errorf("the follower saw %d new changes, want %d", len(got), len(more))
	}

	close(resume)
	for range searches {
		if visits := <-seen; visits != len(list) {
			t.Errorf("a read that began before the append saw %d changes, want %d", visits, len(list))
		}
	}
}
