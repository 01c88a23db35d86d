// Package humanize formats counts, sizes, times and durations for people, and shortens long texts. It also parses the
// sizes in a policy.
package humanize
