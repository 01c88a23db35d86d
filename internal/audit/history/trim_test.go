package history

import (
	"slices"
	"testing"
	"time"
)

func TestSurplus_SelectsSegmentsToRemove(t *testing.T) {
	segments := []Segment{
		{Name: "ownership:1", Last: 1, Size: 100}, {Name: "ownership:2", Last: 2, Size: 200},
		{Name: "renewal:1", Last: 3, Size: 10}, {Name: "forwarded:1", Last: 4, Size: 300}, {Name: "renewal:2", Last: 5, Size: 50},
	}
	for size, want := range map[int64][]string{
		1000: nil,
		400:  {"forwarded:1", "renewal:1"},
		390:  {"ownership:1", "forwarded:1", "renewal:1"},
		-5:   {"ownership:2", "ownership:1", "renewal:2", "forwarded:1", "renewal:1"},
	} {
		got := limits{now: time.UnixMicro(9), age: time.Hour, size: size}.surplus(segments)
		if !slices.EqualFunc(got, want, func(s Segment, name string) bool { return s.Name == name }) {
			t.Errorf("size limit %d: got surplus segments %v, want %v", size, got, want)
		}
	}
}

func TestSurplus_RemovesSuccessesFirstButLeavesThemAQuarter(t *testing.T) {
	segments := []Segment{
		{Name: "forwarded:1", Last: 1, Size: 100}, {Name: "unchanged:1", Last: 2, Size: 200},
		{Name: "forwarded:routine:1:packed", Last: 3, Size: 200}, {Name: "forwarded:routine:2", Last: 4, Size: 90},
	}
	for size, want := range map[int64][]string{
		1000: nil,
		500:  {"forwarded:routine:1:packed"},
		390:  {"forwarded:1", "forwarded:routine:1:packed"},
	} {
		got := limits{now: time.UnixMicro(9), age: time.Hour, size: size}.surplus(segments)
		if !slices.EqualFunc(got, want, func(s Segment, name string) bool { return s.Name == name }) {
			t.Errorf("size limit %d: got surplus segments %v, want %v", size, got, want)
		}
	}
}

func TestSurplus_RemovesExcessErrorsAfterSuccessesBeyondTheirShare(t *testing.T) {
	segments := []Segment{
		{Name: "forwarded:1", Last: 1, Size: 100}, {Name: "forwarded:2", Last: 2, Size: 300},
		{Name: "forwarded:excess-1", Last: 3, Size: 200}, {Name: "forwarded:excess-2", Last: 4, Size: 20},
		{Name: "forwarded:routine:1", Last: 5, Size: 200}, {Name: "forwarded:routine:2", Last: 6, Size: 100},
	}
	for size, want := range map[int64][]string{
		1000: nil,
		900:  {"forwarded:routine:1"},
		620:  {"forwarded:excess-1", "forwarded:routine:1"},
		500:  {"forwarded:1", "forwarded:excess-1", "forwarded:routine:1"}, // the latest excess errors stay
	} {
		got := limits{now: time.UnixMicro(9), age: time.Hour, size: size}.surplus(segments)
		if !slices.EqualFunc(got, want, func(s Segment, name string) bool { return s.Name == name }) {
			t.Errorf("size limit %d: got surplus segments %v, want %v", size, got, want)
		}
	}
}
