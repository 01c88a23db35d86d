package command

import (
	"regexp"
	"strings"
)

// settingAdvice matches the end of a finding that says how to change a setting. It captures the setting's name.
var settingAdvice = regexp.MustCompile(`: set (?:its )?(\S+) to .*$`)

// shortenRepeatedAdvice replaces advice that an earlier finding already gave with a reference to it. One Redis setting
// can cause several findings. The lists are modified in place, and must be in the order in which they're printed.
func shortenRepeatedAdvice(lists ...[]string) {
	given := map[string]bool{}
	for _, findings := range lists {
		for i, finding := range findings {
			match := settingAdvice.FindStringSubmatch(finding)
			if match == nil {
				continue
			}

			advice, setting := match[0], match[1]
			if given[advice] {
				findings[i] = strings.TrimSuffix(finding, advice) + " (see " + setting + " above)"
			}
			given[advice] = true
		}
	}
}
