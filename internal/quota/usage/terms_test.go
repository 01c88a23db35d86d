package usage

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
)

// fileWith returns the terms of a policy file that lists only the shop.
func fileWith(terms Terms) TermsRecord { return TermsRecord{DefaultKey: {}, ProjectKey(shop): terms} }

var (
	onFree = fileWith(Terms{Name: "shop", Plan: "free"})
	onPro  = fileWith(Terms{Name: "shop", Plan: "pro"})
)

// wantShop checks the shop's stored terms, given as its name, plan, monthly credits and each plan's first day.
func (s *server) wantShop(month, want string) {
	s.t.Helper()
	stored, err := readTerms(s.t.Context(), s.storage, Month.At(at(month+"-01 00:00")))

	var got string
	if terms, exists := stored.decoded()[ProjectKey(shop)]; exists {
		got = fmt.Sprintf("%s %s %d", terms.Name, terms.Plan, terms.CreditsPerMonth)
		for _, start := range terms.Plans {
			got += " " + start.Plan + start.Since.Format(":01-02")
		}
	}
	if err != nil || got != want {
		s.t.Errorf("at %s, the shop's terms for %s: got %q and the error %v, want %q", time.Now().UTC(), month, got, err, want)
	}
}

// serveWith runs a gateway with a policy file for a moment, at the given time. If file is nil, it has none.
func (s *server) serveWith(when string, file TermsRecord) {
	time.Sleep(time.Until(at(when)))
	m := s.gateway()
	if file != nil {
		m.SetTerms(file)
	}
	m.Close(s.t.Context())
	s.forget(m)
}

func TestTerms_LaterFileWinsUnlessItOmitsSomething(t *testing.T) {
	for _, c := range []struct {
		name  string
		later TermsRecord
		want  string
	}{
		{name: "another plan", later: fileWith(Terms{Name: "store", Plan: "pro"}), want: "store pro 0 free:01-01 pro:01-02"},
		{name: "another limit", later: fileWith(Terms{Name: "shop", Plan: "free", CreditsPerMonth: 9}), want: "shop free 9 free:01-01"},
		{name: "no limit", later: fileWith(Terms{Name: "shop", Plan: "free"}), want: "shop free 5 free:01-01"},
		{name: "no name", later: fileWith(Terms{Plan: "free"}), want: "shop free 5 free:01-01"},
		{name: "no plan", later: fileWith(Terms{CreditsPerMonth: 9}), want: "shop free 5 free:01-01"},
		{name: "no entry", later: TermsRecord{DefaultKey: {}}, want: "shop free 5 free:01-01"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				// The gateway with the earlier file writes last.
				distant := &server{t: t, lists: s.lists, storage: s.storage}
				distant.setDown(true)
				time.Sleep(time.Until(at("2000-01-01 23:59")))
				distant.gateway().SetTerms(fileWith(Terms{Name: "shop", Plan: "free", CreditsPerMonth: 5}))
				s.serveWith("2000-01-02 00:00", c.later)

				distant.setDown(false)
				sleep(writeInterval)
				s.wantShop("2000-01", c.want)
			})
		})
	}
}

func TestTerms_FileThatIsServedAtTheEndOfTheMonthWins(t *testing.T) {
	const (
		fleetWins  = "shop pro 0 pro:01-31 free:01-31"
		canaryWins = "shop free 0 pro:01-31 free:01-31"
	)
	for _, c := range []struct {
		name          string
		fleet, canary time.Duration // how long after the month's end each one stops
		want          string
	}{
		{name: "the canary stops just before", fleet: time.Minute, canary: -time.Millisecond, want: fleetWins},
		{name: "the fleet stops before its next write", fleet: time.Millisecond, canary: -time.Second, want: fleetWins},
		{name: "both serve, and the canary writes first", fleet: time.Minute, canary: time.Millisecond, want: canaryWins},
		{name: "both serve, and the canary writes last", fleet: time.Millisecond, canary: time.Minute, want: canaryWins},
		{name: "neither serves", fleet: -time.Second, canary: -time.Minute, want: canaryWins},
	} {
		t.Run(c.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				end := at("2000-02-01 00:00")
				serve := func(when string, file TermsRecord, stop time.Duration) {
					time.Sleep(time.Until(at(when).Add(2 * time.Second)))
					m := s.gateway()
					m.SetTerms(file)
					time.AfterFunc(time.Until(end.Add(stop)), func() { m.Close(t.Context()) })
				}
				serve("2000-01-31 23:55", onPro, c.fleet)
				serve("2000-01-31 23:58", onFree, c.canary)

				sleep(5 * time.Minute)
				s.wantShop("2000-01", c.want)
			})
		})
	}
}

func TestTerms_FinalFileCountsEvenIfItChangesNothingAtFirst(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		time.Sleep(time.Until(at("2000-01-31 23:58")))
		distant := &server{t: t, lists: s.lists, storage: s.storage}
		s.gateway().SetTerms(onPro)
		sleep(time.Second)
		distant.gateway().SetTerms(onFree)
		sleep(time.Second)
		s.gateway().SetTerms(onPro)

		sleep(time.Minute)
		distant.setDown(true) // so that it writes last
		sleep(5 * time.Minute)
		distant.setDown(false)
		sleep(writeInterval)
		s.wantShop("2000-01", "shop pro 0 pro:01-31 free:01-31")
	})
}

// By the time that a frozen gateway resumes, the month's bill may have been returned.
func TestTerms_GatewayThatIsFrozenAtTheEndOfTheMonthIsNotServing(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		time.Sleep(time.Until(at("2000-01-31 23:00")))
		s.gateway().SetTerms(onPro)
		sleep(time.Second)
		canary := s.gateway()
		canary.SetTerms(onFree)

		sleep(5 * time.Minute)
		canary.withQueue(t.Context(), func(context.Context) { sleep(90 * time.Minute) })
		s.wantShop("2000-01", "shop pro 0 pro:01-31 free:01-31")
		sleep(time.Minute)
		s.wantShop("2000-01", "shop pro 0 pro:01-31 free:01-31")
	})
}

func TestTerms_GatewayThatIsCutOffAtTheEndOfTheMonthIsServing(t *testing.T) {
	inBubble(t, func(_ *testing.T, s *server) {
		time.Sleep(time.Until(at("2000-01-31 23:50")))
		m := s.gateway()
		m.SetTerms(onPro)
		s.serveWith("2000-01-31 23:55", onFree)

		s.setDown(true)
		m.Add(Request{Project: shop, Time: time.Now()})
		sleep(30 * time.Minute)
		s.setDown(false)
		sleep(time.Minute)
		s.wantShop("2000-01", "shop pro 0 pro:01-31 free:01-31")
	})
}

func TestTerms_FirstRecordOfAMonthIsBackdated(t *testing.T) {
	type run struct {
		when string
		file TermsRecord
	}
	for _, c := range []struct {
		name string
		runs []run
		want string
	}{
		{name: "first start", runs: []run{{"2000-02-08 09:00", onPro}}, want: "shop pro 0 pro:02-08"},
		{name: "upgrade", runs: []run{{"2000-01-05 09:00", nil}, {"2000-02-08 09:00", onPro}}, want: "shop pro 0 pro:02-01"},
		{name: "upgrade in the first month", runs: []run{{"2000-02-05 09:00", nil}, {"2000-02-08 09:00", onPro}}, want: "shop pro 0 pro:02-05"},
		{name: "stopped on the 1st", runs: []run{{"2000-01-05 09:00", onPro}, {"2000-02-08 09:00", onPro}}, want: "shop pro 0 pro:02-01"},
		{name: "changed while stopped", runs: []run{{"2000-01-05 09:00", onFree}, {"2000-02-08 09:00", onPro}}, want: "shop pro 0 pro:02-08"},
		{
			name: "sign-up after the upgrade", want: "shop pro 0 pro:02-09",
			runs: []run{{"2000-01-05 09:00", nil}, {"2000-02-08 09:00", TermsRecord{DefaultKey: {}}}, {"2000-02-09 09:00", onPro}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			inBubble(t, func(_ *testing.T, s *server) {
				for _, r := range c.runs {
					s.serveWith(r.when, r.file)
				}
				s.wantShop("2000-02", c.want)
			})
		})
	}
}

func TestTerms_OutageAtTheEndOfAMonthHoldsBackItsBill(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		time.Sleep(time.Until(at("2000-01-31 23:58")))
		distant := &server{t: t, lists: s.lists, storage: s.storage}
		m, other := distant.gateway(), s.gateway()
		m.SetTerms(onFree)
		sleep(time.Minute)

		distant.setDown(true)
		m.SetTerms(onPro)
		sleep(2 * time.Minute)
		m.SetTerms(fileWith(Terms{Name: "shop", Plan: "max"}))

		january := Query{Since: newYear, Until: at("2000-02-01 00:00"), Terms: true}
		if gaps := read(t, other, january).Gaps; !slices.ContainsFunc(gaps, Gap.IsTemporary) {
			t.Errorf("while a gateway has unwritten terms: got the gaps %v, want a temporary one", gaps)
		}

		distant.setDown(false)
		sleep(writeInterval)
		s.wantShop("2000-01", "shop pro 0 free:01-31 pro:01-31")
		s.wantShop("2000-02", "shop max 0 pro:02-01 max:02-01")
		if gaps := read(t, other, january).Gaps; slices.ContainsFunc(gaps, Gap.IsTemporary) {
			t.Errorf("after the outage: got the gaps %v, want no temporary one", gaps)
		}
	})
}

func TestTerms_CurrentMonthIsReadableWhileTheStoreIsFull(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		time.Sleep(time.Until(at("2000-01-31 23:58")))
		m := s.gateway()
		m.SetTerms(onFree)
		sleep(time.Minute)
		s.set(func() { s.full = true })
		m.SetTerms(onPro)
		sleep(writeInterval)

		january := Query{Since: newYear, Until: at("2000-02-01 00:00"), Terms: true}
		result := read(t, m, january)
		if plan := result.Terms[ProjectKey(shop)].Plan; plan != "pro" || !slices.ContainsFunc(result.Gaps, Gap.IsTemporary) {
			t.Errorf("during the month: got the plan %q and the gaps %v, want pro and a temporary gap", plan, result.Gaps)
		}

		sleep(2 * time.Minute)
		if _, err := m.Read(t.Context(), january); err == nil {
			t.Error("after the month: got its unwritten terms, want an error")
		}
		s.set(func() { s.full = false })
	})
}

func TestTerms_ReloadJustAfterMidnightKeepsBothPlans(t *testing.T) {
	inBubble(t, func(_ *testing.T, s *server) {
		time.Sleep(time.Until(at("2000-02-01 00:00").Add(-time.Second)))
		m := s.gateway()
		m.SetTerms(onFree)
		sleep(2 * time.Second)
		m.SetTerms(onPro)

		sleep(writeInterval)
		s.wantShop("2000-01", "shop free 0 free:01-31")
		s.wantShop("2000-02", "shop pro 0 free:02-01 pro:02-01")
	})
}

func TestTerms_AreWrittenAgainAfterDataLoss(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gateway()
		m.SetTerms(onPro)
		sleep(writeInterval)

		s.rollBack(0) // a failover that is too short to show in the heartbeat
		sleep(replayWindow + writeInterval)
		s.wantShop("2000-01", "shop pro 0 pro:01-01")

		sleep(time.Hour)
		s.rollBack(0)
		if err := changeOrigin(t.Context(), s.lists, func(o *origin) { *o = origin{} }); err != nil {
			t.Fatal(err)
		}
		admit(m, shop, ada, 1)
		sleep(writeInterval)
		s.wantShop("2000-01", "shop pro 0 pro:01-01")
	})
}

func TestTerms_RestartWithTheSameFileNeedsNoSpace(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.serveWith("2000-01-05 09:00", onPro)
		s.full = true

		sleep(time.Hour)
		m := s.gateway()
		m.SetTerms(onPro)
		sleep(writeInterval)
		if err := m.Err(); err != nil {
			t.Errorf("with an unchanged file and a full store: got the error %v, want none", err)
		}
	})
}

func TestTerms_ExpireEvenInMonthsWithoutUsage(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		for month := range 16 {
			s.serveWith(newYear.AddDate(0, month, 19).Format("2006-01-02 15:04"), onPro)
		}
		b := Batch{Writer: "old", Hour: Hour.At(newYear), Finest: Month, Entries: []Entry{{Project: shop}}}
		if _, err := s.Add(t.Context(), b); err != nil {
			t.Fatal(err)
		}

		s.gateway()
		sleep(writeInterval)
		s.wantShop("2000-01", "shop pro 0 pro:01-20") // its usage is kept, as one of the latest months that have any
		s.wantShop("2000-02", "")
		s.wantShop("2000-03", "shop pro 0 pro:03-01")
	})
}

func TestTerms_AreBounded(t *testing.T) {
	full := make(TermsRecord, maxTerms)
	for i := range maxTerms {
		full[PlanKey(fmt.Sprint(i))] = Terms{}
	}
	if got := len(full.merged(TermsRecord{ProjectKey(uuid.New()): {}})); got != maxTerms {
		t.Errorf("adding a project to a full record: got %d rows, want %d", got, maxTerms)
	}

	var plans []PlanStart
	for i := range maxPlans + 1 {
		plans = JoinPlans(plans, []PlanStart{{Plan: fmt.Sprint(i)}})
	}
	if len(plans) != maxPlans {
		t.Errorf("after %d plans: got a list of %d, want %d", maxPlans+1, len(plans), maxPlans)
	}

	inBubble(t, func(t *testing.T, s *server) {
		var changes []TermsChange
		for key := range full {
			changes = append(changes, TermsChange{Key: key, New: "{}"})
		}
		if _, err := s.SwapTerms(t.Context(), Month.At(newYear), changes); err != nil {
			t.Fatal(err)
		}
		if caveats := read(t, s.gateway(), Query{Terms: true}).Caveats; !strings.Contains(fmt.Sprint(caveats), "is full") {
			t.Errorf("reading a full record: got the caveats %q, want one that says so", caveats)
		}
	})
}
