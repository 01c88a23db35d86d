package cli

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/credential/mask"
)

// Parse parses the flags of a command that takes no arguments.
func Parse(set *flag.FlagSet, args []string) error {
	if err := set.Parse(args); err != nil {
		return FlagError(err)
	}
	if set.NArg() > 0 {
		fmt.Fprintf(set.Output(), "%s: unexpected argument %q\n", set.Name(), mask.Tokens(set.Arg(0)))
		set.Usage()
		return ErrUsage
	}
	return nil
}

// ParseArgument parses the flags of a command that takes one argument, before or after them. The parameter what
// names the argument in errors.
func ParseArgument(set *flag.FlagSet, args []string, what string) (argument string, err error) {
	return ParseArgumentOr(set, args, what, "")
}

// ParseArgumentOr is like [ParseArgument], but the argument is optional if there is a fallback.
func ParseArgumentOr(set *flag.FlagSet, args []string, what, fallback string) (argument string, err error) {
	if err := set.Parse(args); err != nil {
		return "", FlagError(err)
	}

	if set.NArg() == 0 && fallback != "" {
		return fallback, nil
	}
	if set.NArg() == 0 {
		fmt.Fprintf(set.Output(), "%s: the %s is missing\n", set.Name(), what)
		set.Usage()
		return "", ErrUsage
	}
	argument = set.Arg(0)
	return argument, Parse(set, set.Args()[1:])
}

// AnyMore lets [ParseArguments] take any number of optional arguments.
const AnyMore = math.MaxInt

// ParseArguments parses flags that stand before, between or after the arguments, and returns the arguments without
// spaces around them. All words after "--" are arguments. The texts in required name the first arguments in errors, and
// optional is how many may follow them. An empty argument is an error, because it usually comes from an unset variable.
func ParseArguments(set *flag.FlagSet, args []string, optional int, required ...string) (arguments []string, err error) {
	for len(args) > 0 {
		if err := set.Parse(args); err != nil {
			return nil, FlagError(err)
		}

		rest := set.Args()
		parsed := args[:len(args)-len(rest)]
		taken := min(1, len(rest))
		if len(parsed) > 0 && parsed[len(parsed)-1] == "--" {
			taken = len(rest)
		}

		for _, argument := range rest[:taken] {
			arguments = append(arguments, strings.TrimSpace(argument))
		}
		args = rest[taken:]
	}

	switch {
	case len(arguments) < len(required):
		fmt.Fprintf(set.Output(), "%s: the %s is missing\n", set.Name(), required[len(arguments)])
	case len(arguments)-len(required) > optional:
		fmt.Fprintf(set.Output(), "%s: unexpected argument %q\n", set.Name(), arguments[len(required)+optional])
	case slices.Contains(arguments, ""):
		fmt.Fprintf(set.Output(), "%s: an argument is empty\n", set.Name())
	default:
		return arguments, nil
	}
	set.Usage()
	return nil, ErrUsage
}

// FlagError turns an error of the flag package, which has already printed it, into ErrUsage. It keeps flag.ErrHelp.
func FlagError(err error) error {
	if errors.Is(err, flag.ErrHelp) {
		return err
	}
	return ErrUsage
}
