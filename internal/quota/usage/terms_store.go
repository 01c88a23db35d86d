package usage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"
)

const (
	termsPerSwap  = 2500
	termsAttempts = 5
)

var errTermsContended = errors.New("other gateways kept changing the month's record of the policy file")

// storedTerms is a month's record as a Storage holds it.
type storedTerms map[string]string

func readTerms(ctx context.Context, s Storage, month Period) (storedTerms, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return s.ReadTerms(ctx, month)
}

func (stored storedTerms) decoded() TermsRecord {
	record := make(TermsRecord, len(stored))
	for key, text := range stored {
		record[key] = decode[Terms]([]byte(text))
	}
	return record
}

// changesFor returns the changes that merge own into the stored record. A restart with the same file needs none. Once
// the month has ended, even a version that gives the same bill is stored, because it may outrank one that has yet to arrive.
func (stored storedTerms) changesFor(own TermsRecord, hasEnded bool) (changes []TermsChange) {
	before := stored.decoded()
	after := before.merged(own)
	for _, key := range slices.Sorted(maps.Keys(after)) {
		old, exists := before[key]
		if !exists || !old.billsLike(after[key]) || (hasEnded && !bytes.Equal(encode(old), encode(after[key]))) {
			changes = append(changes, TermsChange{Key: key, Old: stored[key], New: string(encode(after[key]))})
		}
	}
	return changes
}

// mergeTerms merges own into a month's stored record, and reports whether that changed it. It's idempotent.
func mergeTerms(ctx context.Context, s Storage, month Period, own TermsRecord) (hasChanged bool, err error) {
	for range termsAttempts {
		stored, err := readTerms(ctx, s, month)
		if err != nil {
			return false, err
		}

		changes := stored.changesFor(own, !month.End().After(time.Now()))
		hasChanged = hasChanged || len(changes) > 0
		if applied, err := swapTerms(ctx, s, month, changes); err != nil || applied == len(changes) {
			return hasChanged, err
		}
	}
	return false, errTermsContended
}

func swapTerms(ctx context.Context, s Storage, month Period, changes []TermsChange) (applied int, err error) {
	for part := range slices.Chunk(changes, termsPerSwap) {
		limited, cancel := context.WithTimeout(ctx, callTimeout)
		n, err := s.SwapTerms(limited, month, part)
		cancel()
		if err != nil {
			return 0, err
		}
		applied += n
	}
	return applied, nil
}

// copyTerms merges each of the source's monthly records into the target's.
func copyTerms(ctx context.Context, source copySide, to Storage) error {
	for _, month := range source.recorded {
		stored, err := readTerms(ctx, source.Usage, month)
		if err != nil {
			return err
		}
		if _, err := mergeTerms(ctx, to, month, stored.decoded()); err != nil {
			return err
		}
	}
	return nil
}

// expireTerms removes the records that are past retention, in months without stored usage. Any other month's record is
// removed along with its usage.
func expireTerms(ctx context.Context, s Storage, stored periods, now time.Time) error {
	months, err := s.TermsMonths(ctx)
	if err != nil {
		return err
	}
	slices.SortFunc(months, func(a, b Period) int { return cmp.Compare(a.start, b.start) })

	recorded := periods{}
	for _, month := range months {
		recorded[Month] = append(recorded[Month], Summary{Period: month})
	}
	hasUsage := func(month Period) bool { return len(stored.within(Month, month.Start(), month.End())) > 0 }
	return remove(ctx, s, slices.DeleteFunc(recorded.expired(now), hasUsage))
}
