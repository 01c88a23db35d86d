package locks

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// failure is an attempt that got no usable response from its gateway.
type failure struct {
	index int // position of the gateway in the list
	host  string
	err   error
}

// failures holds the latest failure of each gateway that a request has tried, oldest first.
type failures []failure

// with returns a copy in which next replaces the earlier failure of its gateway.
func (all failures) with(next failure) failures {
	next.err = all.withDoubt(next.err) // keep the doubt from an earlier failure that this one replaces
	others := slices.DeleteFunc(slices.Clone(all), func(f failure) bool { return f.index == next.index })
	return append(others, next)
}

// describe lists the failures in the order of the URLs, so that the text doesn't depend on which was tried first.
func (all failures) describe() string {
	var texts []string
	for _, f := range slices.SortedFunc(slices.Values(all), func(a, b failure) int { return a.index - b.index }) {
		text := f.err.Error()
		if !strings.Contains(text, f.host) {
			text = f.host + ": " + text
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, "; ")
}

// summary returns the error for a request that no gateway served.
func (all failures) summary() error {
	e := unservedError{failures: all}
	for _, f := range all {
		switch {
		case isRefusal(f.err):
			e.refusal = cmp.Or(e.refusal, f.err)
		case e.other == nil || severity(f.err) < severity(e.other):
			e.other = f.err
		}
	}
	return all.withDoubt(e)
}

func severity(err error) int {
	switch {
	case isFromGateway(err):
		return 0
	case isPermanent(err):
		return 3
	case isUnknownHost(err):
		return 2
	}
	return 1
}

// unservedError means that no gateway served a request.
type unservedError struct {
	failures failures
	refusal  error // a gateway's refusal, for example of the API key; nil if there was none
	other    error // the remaining failure that is most likely to be temporary; nil if every gateway refused
}

func (e unservedError) Error() string {
	if e.refusal != nil {
		return "no gateway accepted the request: " + e.failures.describe()
	}
	return "no gateway is available: " + e.failures.describe()
}

// Unwrap prefers the refusal, because it needs human attention.
func (e unservedError) Unwrap() error {
	return cmp.Or(e.refusal, e.other)
}

// besideRefusal returns another gateway's failure if only some of the gateways refused the request, and nil otherwise.
func besideRefusal(err error) error {
	if e, ok := errors.AsType[unservedError](err); ok && e.refusal != nil {
		return e.other
	}
	return nil
}

// doubtError wraps the error of a request that one gateway may have applied, whatever the others said about it.
type doubtError struct{ error }

func (e doubtError) Unwrap() error { return e.error }

// withDoubt wraps a non-nil err in a doubtError if any of the failed attempts may have had an effect.
func (all failures) withDoubt(err error) error {
	if err != nil && slices.ContainsFunc(all, func(f failure) bool { return !hadNoEffect(f.err) }) {
		return doubtError{err}
	}
	return err
}
