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

// revocationsDiffer reports whether any gateway's digest differs from own. It ignores silent gateways and those running
// 0.15.0 or older, which report no digest.
func revocationsDiffer(own string, others []Gateway) bool {
	return slices.ContainsFunc(others, func(g Gateway) bool {
		return !g.Silent && g.RevocationsDigest != "" && g.RevocationsDigest != own
	})
}

// recordDifference records when this gateway first saw differing revocations, and clears the time once they match.
// Further changes don't reset it, because frequent updates would then hide a gateway that receives none of them.
func (f *Fleet) recordDifference(others []Gateway) {
	if revocationsDiffer(f.config.Describe().RevocationsDigest, others) {
		f.differSince.CompareAndSwap(nil, new(time.Now().UTC().Truncate(time.Millisecond)))
	} else {
		f.differSince.Store(nil)
	}
}
