package fleet

import (
	"context"
	"slices"
	"time"
)

// RevocationsDiffer reports whether the revocations in another gateway's policy file differ from this one's.
func (f *Fleet) RevocationsDiffer(ctx context.Context) (bool, error) {
	others, err := f.others(ctx)
	return revocationsDiffer(f.config.Describe().RevocationsDigest, others), err
}

// revocationsDiffer reports whether any other gateway's revocations digest differs from ours. It ignores silent
// gateways.
func revocationsDiffer(own string, others []Gateway) bool {
	return slices.ContainsFunc(others, func(g Gateway) bool { return !g.Silent && g.RevocationsDigest != own })
}

// recordDifference records when this gateway first saw that another gateway's revocations differ from its own. It
// clears the time once they match.
//
// A policy update doesn't reset the time. If it did, frequent updates would make the difference always look recent,
// even if one gateway received none of them.
func (f *Fleet) recordDifference(others []Gateway) {
	if revocationsDiffer(f.config.Describe().RevocationsDigest, others) {
		f.differSince.CompareAndSwap(nil, new(time.Now().UTC().Truncate(time.Millisecond)))
	} else {
		f.differSince.Store(nil)
	}
}
