package command

import (
	"context"
	"flag"
	"strings"
)

// flags returns a new flag set for the named command.
func (p process) flags(name string) *flag.FlagSet {
	set := p.program().NewFlags(name)
	if p.help != nil {
		set.Usage = func() { p.help(set) }
	}
	return set
}

// flagsOf returns the flags of a command. It gets them by calling the command with -h.
func (p process) flagsOf(name string) (set *flag.FlagSet) {
	p.help = func(flags *flag.FlagSet) { set = flags }
	_ = p.command(context.Background(), append(strings.Fields(name), "-h")) // returns flag.ErrHelp
	return set
}

// isSet reports whether the named flag was given on the command line.
func isSet(flags *flag.FlagSet, name string) (set bool) {
	flags.Visit(func(f *flag.Flag) { set = set || f.Name == name })
	return set
}
