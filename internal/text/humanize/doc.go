// Package humanize formats counts, sizes, times and durations for display and truncates long strings. It also parses
// the sizes in a policy.
package humanize
