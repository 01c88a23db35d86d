package lifetime

import (
	"errors"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

var errLeft, errStopped = errors.New("left"), errors.New("stopped")

var events = map[string]func(*Lifetime, *Limit){
	"send":    func(l *Lifetime, limit *Limit) { l.AwaitCost(limit) },
	"leave":   func(l *Lifetime, _ *Limit) { l.ClientLeft(errLeft, func(bool) {}) },
	"respond": func(l *Lifetime, _ *Limit) { l.BeginResponse(false) },
	"stream":  func(l *Lifetime, _ *Limit) { l.BeginResponse(true) },
	"rise":    func(l *Lifetime, _ *Limit) { l.CostIsRunning() },
	"end":     func(l *Lifetime, _ *Limit) { l.CostIsFinal() },
	"stop":    func(l *Lifetime, _ *Limit) { l.Cancel(errStopped, eventcode.ByShutdown) },
}

func play(history string, limit *Limit) *Lifetime {
	l := &Lifetime{}
	for event := range strings.FieldsSeq(history) {
		events[event](l, limit)
	}
	return l
}

func TestLifetime_OutlivesClientOnlyWhileCostIsUnknown(t *testing.T) {
	for history, want := range map[string]struct {
		err       error
		abandoned int64
		by        string
	}{
		"leave":                        {errLeft, 0, eventcode.ByClient},
		"send leave":                   {nil, 1, eventcode.ByClient},
		"send leave leave":             {nil, 1, eventcode.ByClient},
		"send leave respond":           {nil, 0, eventcode.ByClient},
		"send respond leave":           {errLeft, 0, eventcode.ByClient},
		"send stream leave":            {nil, 1, eventcode.ByClient},
		"send stream rise leave":       {errLeft, 0, eventcode.ByClient},
		"send stream leave rise leave": {nil, 1, eventcode.ByClient},
		"send stream leave stop":       {errStopped, 1, eventcode.ByClient},
		"send stream stop leave end":   {errStopped, 0, eventcode.ByShutdown},
	} {
		limit := &Limit{Max: 1}
		l := play(history, limit)
		if by, _ := l.EndedBy(); !errors.Is(l.Err(), want.err) || limit.Used() != want.abandoned || by != want.by {
			t.Errorf("%s: got %v, %d abandoned, ended by %q; want %v", history, l.Err(), limit.Used(), by, want)
		}
	}
}

func TestLifetime_IsCancelledWhenAbandonedLimitIsFull(t *testing.T) {
	limit := &Limit{Max: 1}
	first, second := play("send leave", limit), play("send leave", limit)
	if first.Err() != nil || !errors.Is(second.Err(), errLeft) {
		t.Errorf("the causes are %v and %v, want only the second exchange cancelled", first.Err(), second.Err())
	}
}

func TestLifetime_IsNotRetriedAfterClientDisconnects(t *testing.T) {
	limit := &Limit{Max: 1}
	if play("send leave", limit).AwaitCost(limit) {
		t.Error("AwaitCost on an abandoned exchange: got true, want false so that it isn't retried")
	}
}

// A leaked count would make the gateway cancel abandoned exchanges too early until it restarts.
func TestLifetime_ReleasesLimitAfterAnyEventSequence(t *testing.T) {
	var extend func(history string, more int)
	extend = func(history string, more int) {
		limit := &Limit{Max: 9}
		if play(history+" end", limit); limit.Used() != 0 {
			t.Fatalf("after %s, %d exchanges count as abandoned, want 0", history, limit.Used())
		}
		for event := range events {
			if more > 0 {
				extend(history+" "+event, more-1)
			}
		}
	}
	extend("", 5)
}

func TestLifetime_AbandonedExchangeMovesOnlyIfNewLimitHasCapacity(t *testing.T) {
	from, to := &Limit{Max: 2}, &Limit{Max: 1}
	first, second := play("send leave", from), play("send leave", from)

	first.MoveTo(to)
	second.MoveTo(to)
	if from.Used() != 1 || to.Used() != 1 {
		t.Errorf("after the moves, the limits count %d and %d, want 1 each", from.Used(), to.Used())
	}

	first.CostIsFinal()
	second.CostIsFinal()
	if from.Used() != 0 || to.Used() != 0 {
		t.Errorf("at the end, the limits count %d and %d, want 0 each", from.Used(), to.Used())
	}
}
