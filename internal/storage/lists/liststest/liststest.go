// Package liststest provides conformance tests for implementations of lists.Storage.
package liststest

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// Run runs the conformance tests against s. It first removes rows left over from an earlier run.
func Run(t *testing.T, s lists.Storage) {
	for _, list := range []string{"limited", "counted"} {
		left, err := s.Rows(t.Context(), list, "")
		if err != nil {
			t.Fatal(err)
		}

		var keys []lists.Key
		for _, row := range left {
			keys = append(keys, row.Key)
		}
		set(t, s, list, 0, nil, keys...)
	}

	t.Run("rows by group", func(t *testing.T) { rowsByGroup(t, s) })
	t.Run("limit of a group", func(t *testing.T) { limitOfGroup(t, s) })
	t.Run("concurrent merges", func(t *testing.T) { concurrentMerges(t, s) })
}

func set(t *testing.T, s lists.Storage, list string, perGroup int, value []byte, keys ...lists.Key) (refused []lists.Key) {
	t.Helper()
	refused, err := lists.Merge(t.Context(), s, list, perGroup, keys, func(lists.Key, []byte) []byte { return value })
	if err != nil {
		t.Fatal(err)
	}
	return refused
}

func rows(t *testing.T, s lists.Storage, list, group string) (texts []string) {
	t.Helper()
	found, err := s.Rows(t.Context(), list, group)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range found {
		texts = append(texts, fmt.Sprintf("%s|%s|%s", row.Group, row.Name, row.Value))
	}
	slices.Sort(texts)
	return texts
}

func rowsByGroup(t *testing.T, s lists.Storage) {
	set(t, s, "first", 10, []byte(`{"b": 1,  "a":"é"}`), lists.Key{Group: "a*", Name: "x/ ü'"}, lists.Key{Group: "ab", Name: "y"})
	for _, value := range []string{"1", "2"} {
		if err := s.Put(t.Context(), "second", lists.Row{Key: lists.Key{Group: "ab", Name: "y"}, Value: []byte(value)}); err != nil {
			t.Fatal(err)
		}
	}

	if got := rows(t, s, "first", "a*"); !slices.Equal(got, []string{`a*|x/ ü'|{"b": 1,  "a":"é"}`}) {
		t.Errorf("one group has %q", got)
	}
	if got := rows(t, s, "first", ""); len(got) != 2 {
		t.Errorf("the list has %q", got)
	}
	if got := rows(t, s, "second", ""); !slices.Equal(got, []string{"ab|y|2"}) {
		t.Errorf("the other list has %q", got)
	}

	set(t, s, "second", 10, nil, lists.Key{Group: "ab", Name: "y"})
	if got := rows(t, s, "second", ""); len(got) != 0 {
		t.Errorf("after its removal, the list has %q", got)
	}
}

func limitOfGroup(t *testing.T, s lists.Storage) {
	const limit = 1100 // large enough to need several calls and pages
	keys := make([]lists.Key, limit+1)
	for i := range keys {
		keys[i] = lists.Key{Group: "full", Name: strconv.Itoa(i)}
	}

	for _, value := range []string{"1", "2"} { // existing rows can still change
		if refused := set(t, s, "limited", limit, []byte(value), keys...); !slices.Equal(refused, keys[limit:]) {
			t.Fatalf("refused %v", refused)
		}
	}

	set(t, s, "limited", limit, nil, keys[0])
	if refused := set(t, s, "limited", limit, []byte("3"), keys[limit], keys[0], lists.Key{Group: "other"}); !slices.Equal(refused, keys[:1]) {
		t.Errorf("with room for one row, refused %v", refused)
	}
	if got := len(rows(t, s, "limited", "full")); got != limit {
		t.Errorf("the group has %d rows", got)
	}
}

func concurrentMerges(t *testing.T, s lists.Storage) {
	const gateways = 6
	keys := []lists.Key{{Group: "g", Name: "a"}, {Group: "g", Name: "b"}}

	var all sync.WaitGroup
	for range gateways {
		all.Go(func() {
			_, err := lists.Merge(t.Context(), s, "counted", 10, keys, func(_ lists.Key, old []byte) []byte {
				n, _ := strconv.Atoi(string(old))
				return []byte(strconv.Itoa(n + 1))
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()

	if got := rows(t, s, "counted", ""); !slices.Equal(got, []string{"g|a|6", "g|b|6"}) {
		t.Errorf("a change was lost: %q", got)
	}
}
