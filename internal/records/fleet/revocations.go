package fleet

import (
	"context"
	"slices"
	"time"
)

// Mismatch says what some gateways may accept although others refuse it. The zero value means that they agree.
type Mismatch struct{ Keys, Suspensions bool }

// MismatchOf compares the gateways that aren't silent. Policy files that list different keys are harmless once the store
// has told every gateway about all of them.
func MismatchOf(gateways []Gateway) (found Mismatch) {
	reporting := slices.DeleteFunc(slices.Clone(gateways), func(g Gateway) bool { return g.Silent })
	if !slices.ContainsFunc(reporting, func(g Gateway) bool { return g.RevocationsDigest != reporting[0].RevocationsDigest }) {
		return found
	}

	for _, g := range reporting {
		isUnknown := g.RefusedKeysDigest == "" // 0.30.0 reports only its file
		found.Keys = found.Keys || isUnknown || g.RefusedKeysDigest != reporting[0].RefusedKeysDigest
		found.Suspensions = found.Suspensions || g.SuspensionsDigest != reporting[0].SuspensionsDigest
	}
	return found
}

// RevocationsDiffer reports whether the gateways may differ in the keys that they refuse, and in their suspensions.
func (f *Fleet) RevocationsDiffer(ctx context.Context) (inKeys, inSuspensions bool, err error) {
	others, err := f.others(ctx)
	found := MismatchOf(append(others, f.config.Describe()))
	return found.Keys, found.Suspensions, err
}

// recordDifference records when this gateway first saw that another gateway's revocations differ from its own. It
// clears the time once they match.
//
// A policy update doesn't reset the time. If it did, frequent updates would make the difference always look recent,
// even if one gateway received none of them.
func (f *Fleet) recordDifference(others []Gateway) {
	if MismatchOf(slices.Concat(others, []Gateway{f.config.Describe()})) != (Mismatch{}) {
		f.differSince.CompareAndSwap(nil, new(time.Now().UTC().Truncate(time.Millisecond)))
	} else {
		f.differSince.Store(nil)
	}
}
