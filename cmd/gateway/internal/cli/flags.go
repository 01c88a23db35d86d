package cli

import (
	"errors"
	"flag"
	"fmt"
)

// Parse parses the flags of a command that takes no arguments.
func Parse(set *flag.FlagSet, args []string) error {
	if err := set.Parse(args); err != nil {
		return FlagError(err)
	}
	if set.NArg() > 0 {
		fmt.Fprintf(set.Output(), "%s: unexpected argument %q\n", set.Name(), set.Arg(0))
		set.Usage()
		return ErrUsage
	}
	return nil
}

// ParseArgument parses the flags of a command that takes one argument, before or after them. The parameter what
// names the argument in errors.
func ParseArgument(set *flag.FlagSet, args []string, what string) (argument string, err error) {
	if err := set.Parse(args); err != nil {
		return "", FlagError(err)
	}
	if set.NArg() == 0 {
		fmt.Fprintf(set.Output(), "%s: the %s is missing\n", set.Name(), what)
		set.Usage()
		return "", ErrUsage
	}
	argument = set.Arg(0)
	return argument, Parse(set, set.Args()[1:])
}

// FlagError turns an error of the flag package, which has already printed it, into ErrUsage. It keeps flag.ErrHelp.
func FlagError(err error) error {
	if errors.Is(err, flag.ErrHelp) {
		return err
	}
	return ErrUsage
}
