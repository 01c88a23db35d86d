package cli

import (
	"flag"
	"fmt"
	"strings"
)

// Help is what the help of a command shows after its flags.
type Help struct {
	Example string     // one command line for a shell
	Reads   []Variable // environment variables that the command reads
}

// text formats the example and the variables for the end of a command's help.
func (h Help) text() string {
	if h.Example == "" { // internal commands have no help
		return ""
	}

	var b strings.Builder
	fmt.Fprintf(&b, "\nExample:\n  %s\n\nVariables:\n", h.Example)

	width := 0
	for _, v := range h.Reads {
		width = max(width, len(v.Name))
	}

	for _, v := range h.Reads {
		fmt.Fprintf(&b, "  %-*s  %s\n", width, v.Name, v.Meaning)
	}
	if len(h.Reads) == 0 {
		b.WriteString("  none\n")
	}
	return b.String()
}

// NewFlags returns an empty flag set for a command. Its help starts with the command's line in the usage text.
func (p Program) NewFlags(name string) *flag.FlagSet {
	set := flag.NewFlagSet("gateway "+name, flag.ContinueOnError)
	set.SetOutput(p.Stderr)
	set.Usage = func() {
		c, _ := p.find(strings.Fields(name))
		fmt.Fprint(p.Stderr, c.line())
		set.PrintDefaults()
		fmt.Fprint(p.Stderr, p.usageOf(name))
		fmt.Fprint(p.Stderr, p.Help[name].text())
	}
	return set
}

func (p Program) usage() string {
	var b strings.Builder
	b.WriteString(p.Introduction + "\n")
	for _, c := range p.Commands {
		if c.Does != "" || c.Name == "" {
			b.WriteString(c.line())
		}
	}
	return b.String() + "\nAdd -h to a command to see its flags, an example and its variables. docs/configuration.md describes the settings.\n"
}

// usageOf returns the usage lines of a group of commands, such as "key" for key create and key list.
func (p Program) usageOf(group string) (lines string) {
	for _, c := range p.Commands {
		if strings.HasPrefix(c.Name, group+" ") {
			lines += c.line()
		}
	}
	return lines
}

func (c Command) synopsis() string { return strings.TrimSpace("gateway " + c.Name + " " + c.Args) }

// line returns the command's line in the usage text.
func (c Command) line() string {
	if c.Name == "" {
		return "\n"
	}

	const width = 29
	if len(c.synopsis()) > width {
		return fmt.Sprintf("  %s\n  %*s  %s\n", c.synopsis(), width, "", c.Does)
	}
	return fmt.Sprintf("  %-*s  %s\n", width, c.synopsis(), c.Does)
}
