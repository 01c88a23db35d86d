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

// revocationsDiffer leaves out silent gateways, and those of 0.15.0 or older, which report no digest.
func revocationsDiffer(own string, others []Gateway) bool {
	return slices.ContainsFunc(others, func(g Gateway) bool {
		return !g.Silent && g.RevocationsDigest != "" && g.RevocationsDigest != own
	})
}

// recordDifference remembers when this gateway first saw that the revocations differ, until they agree again. Another
// change doesn't restart that time, or frequent changes would hide a gateway that gets none of them.
func (f *Fleet) recordDifference(others []Gateway) {
	if revocationsDiffer(f.config.Describe().RevocationsDigest, others) {
		f.differSince.CompareAndSwap(nil, new(time.Now().UTC().Truncate(time.Millisecond)))
	} else {
		f.differSince.Store(nil)
	}
}
