package usage

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"testing"
	"time"
)

// randomVersions returns what some files say about one project. They were loaded a second apart, and some are final.
func randomVersions(random *rand.Rand) (all []Terms) {
	for i := range 1 + random.IntN(6) {
		all = append(all, Terms{
			Name: []string{"", "a", "b"}[random.IntN(3)], Plan: []string{"", "free", "pro", "pro"}[random.IntN(4)],
			RequestsPerMonth: random.Int64N(3), CreditsPerMonth: random.Int64N(3), BillingDay: random.IntN(3),
			Loaded: newYear.Add(time.Duration(i)*time.Second + time.Duration(random.IntN(2))*finalBonus),
		})
	}
	return all
}

// mergeAll merges the versions in order, as the store keeps the result in between.
func mergeAll(versions []Terms) Terms {
	all := versions[0]
	for _, version := range versions[1:] {
		all = decode[Terms](encode(all.merged(version)))
	}
	return all
}

func TestTerms_MergeIgnoresOrderAndRepeats(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		versions := randomVersions(random)
		want := encode(mergeAll(versions))

		random.Shuffle(len(versions), func(i, j int) { versions[i], versions[j] = versions[j], versions[i] })
		repeated := append(versions, versions[random.IntN(len(versions))], mergeAll(versions[:1+len(versions)/2])) //nolint:gocritic // a longer copy
		if got := encode(mergeAll(repeated)); !bytes.Equal(got, want) {
			t.Fatalf("merging %s:\ngot  %s\nwant %s", encode(repeated), got, want)
		}
	}
}

func TestTerms_OutdatedLimitDoesNotFillInBeforeACurrentOne(t *testing.T) {
	gateway := Terms{Plan: "pro", CreditsPerMonth: 7, Loaded: newYear.Add(finalBonus)}
	canary := Terms{Plan: "pro", CreditsPerMonth: 5, BillingDay: 9, Loaded: newYear.Add(time.Hour)}
	app := Terms{Plan: "pro", BillingDay: 1, Loaded: newYear.Add(time.Minute + finalBonus)}

	if got := mergeAll([]Terms{canary, app, gateway}); got.CreditsPerMonth != 7 || got.BillingDay != 1 {
		t.Errorf("got %d credits and billing day %d, want the gateway's 7 and the app's 1", got.CreditsPerMonth, got.BillingDay)
	}
}

// merged030 is how 0.30.0 merges its own terms into a stored row, apart from the list of plans.
func merged030(stored, own Terms) Terms {
	detail := func(t Terms) int {
		switch {
		case t.Plan != "":
			return 2
		case t.RequestsPerMonth != 0 || t.CreditsPerMonth != 0 || t.BillingDay > 1:
			return 1
		}
		return 0
	}

	if cmp.Or(cmp.Compare(detail(own), detail(stored)), own.Loaded.Compare(stored.Loaded)) >= 0 {
		stored, own = own, stored
	}
	stored.Name = cmp.Or(stored.Name, own.Name)
	stored.Versions = nil
	return stored
}

// A 0.30.0 gateway repeats its write after a minute, which can be after the month's bill was returned.
func TestTerms_SurviveARepeatedWriteBy030(t *testing.T) {
	old := Terms{Plan: "pro", Loaded: newYear.Add(time.Hour)}
	for name, ours := range map[string]Terms{
		"a final plan":               {Plan: "free", Loaded: newYear.Add(finalBonus)},
		"a limit that was filled in": {Plan: "pro", CreditsPerMonth: 5, Loaded: newYear},
	} {
		if got := merged030(old.merged(ours), old); !got.billsLike(ours) {
			t.Errorf("%s: 0.30.0 rewrites the row as %s, want the terms of %s", name, encode(got), encode(ours))
		}
	}
}

func TestTerms_RowOf030IsKeptAsItIs(t *testing.T) {
	const row = `{"name":"shop","plan":"pro","credits_per_month":5,"plans":[{"plan":"pro","since":"2000-01-01T00:00:00Z"}],"loaded":"2000-01-09T00:00:00Z"}`
	stored := storedTerms{ProjectKey(shop): row}

	var upgraded Terms
	if err := json.Unmarshal([]byte(row), &upgraded); err != nil {
		t.Fatal(err)
	}
	upgraded.Loaded = upgraded.Loaded.Add(time.Hour)
	if changes := stored.changesFor(TermsRecord{ProjectKey(shop): upgraded}, false); len(changes) > 0 {
		t.Errorf("after an upgrade with the same file: got the changes %v, want none", changes)
	}
	if changes := stored.changesFor(stored.decoded(), true); len(changes) > 0 {
		t.Errorf("copying a past month again: got the changes %v, want none", changes)
	}
}
