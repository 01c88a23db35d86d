package systemd

import (
	"regexp"
	"strings"
)

// properties maps a unit's property names to their values, split into words.
type properties map[string][]string

// word matches one word of a property value. systemctl quotes words that contain spaces.
var word = regexp.MustCompile(`"[^"]*"|\S+`)

func parseProperties(shown string) properties {
	unit := properties{}
	for line := range strings.Lines(shown) {
		name, value, _ := strings.Cut(line, "=")
		for _, text := range word.FindAllString(value, -1) {
			unit[name] = append(unit[name], strings.Trim(text, `"`))
		}
	}
	return unit
}

func (p properties) value(name string) string { return strings.Join(p[name], " ") }

// paths returns the paths listed in a property. If an entry has colon-separated elements, like SOURCE:DESTINATION, the
// "part" argument is the index of the one to use. An index past the end selects the last element.
func (p properties) paths(name string, part int) (paths []string) {
	for _, entry := range p[name] {
		parts := strings.Split(strings.TrimLeft(entry, "-+"), ":") // these prefixes aren't part of the path
		paths = append(paths, parts[min(part, len(parts)-1)])
	}
	return paths
}
