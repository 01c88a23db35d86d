package fleet

import (
	"context"
	"slices"
	"time"
)

// CompareRevocations reports whether the gateways that aren't silent may differ in the keys that they refuse, and in
// their suspensions. Policy files that list different keys are harmless once the store has told every gateway about them.
func CompareRevocations(gateways []Gateway) (inKeys, inSuspensions bool) {
	reporting := slices.DeleteFunc(slices.Clone(gateways), func(g Gateway) bool { return g.Silent })
	var inFiles bool
	for _, g := range reporting {
		isUnknown := g.RefusedKeysDigest == "" // 0.30.0 reports only its file
		inFiles = inFiles || g.RevocationsDigest != reporting[0].RevocationsDigest
		inKeys = inKeys || isUnknown || g.RefusedKeysDigest != reporting[0].RefusedKeysDigest
		inSuspensions = inSuspensions || g.SuspensionsDigest != reporting[0].SuspensionsDigest
	}
	return inFiles && inKeys, inFiles && inSuspensions
}

// RevocationsDiffer applies [CompareRevocations] to all gateways.
func (f *Fleet) RevocationsDiffer(ctx context.Context) (inKeys, inSuspensions bool, err error) {
	others, err := f.others(ctx)
	inKeys, inSuspensions = CompareRevocations(append(others, f.config.Describe()))
	return inKeys, inSuspensions, err
}

// recordDifference records when this gateway first saw that another gateway's revocations differ from its own. It
// clears the time once they match.
//
// A policy update doesn't reset the time. If it did, frequent updates would make the difference always look recent,
// even if one gateway received none of them.
func (f *Fleet) recordDifference(others []Gateway) {
	if inKeys, inSuspensions := CompareRevocations(append(others, f.config.Describe())); inKeys || inSuspensions {
		f.differSince.CompareAndSwap(nil, new(time.Now().UTC().Truncate(time.Millisecond)))
	} else {
		f.differSince.Store(nil)
	}
}
