package cli

import (
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/internal/text/spelling"
)

// Arguments describes a command's positional arguments. Flags may come before, between or after them.
type Arguments struct {
	Required []string // names of the mandatory arguments, for error messages
	Optional int      // maximum number of additional arguments
	Command  bool     // whether the words after "--" are another program's command line rather than arguments

	// Trim removes the spaces around each argument. An empty argument is then an error, because it usually comes from
	// an unset shell variable.
	Trim bool

	// Mismatch replaces the error for a wrong number of arguments. Set it if an argument may be a secret.
	Mismatch string
}

// AnyMore is the value of [Arguments.Optional] that allows any number of arguments.
const AnyMore = math.MaxInt

// One describes a single argument that is used exactly as it's given.
func One(name string) Arguments { return Arguments{Required: []string{name}} }

// Trimmed describes arguments with [Arguments.Trim] set.
func Trimmed(optional int, required ...string) Arguments {
	return Arguments{Required: required, Optional: optional, Trim: true}
}

func (a Arguments) clean(args []string) []string {
	if !a.Trim {
		return args
	}

	var trimmed []string
	for _, arg := range args {
		trimmed = append(trimmed, strings.TrimSpace(arg))
	}
	return trimmed
}

// own returns the arguments parsed so far, without another program's command line.
func (a Arguments) own(flags *pflag.FlagSet) []string {
	if a.Command {
		return beforeDash(flags)
	}
	return flags.Args()
}

func beforeDash(flags *pflag.FlagSet) []string {
	if dash := flags.ArgsLenAtDash(); dash >= 0 {
		return flags.Args()[:dash]
	}
	return flags.Args()
}

// checkArguments is every command's [cobra.PositionalArgs].
func (p Program) checkArguments(cmd *cobra.Command, args []string) error {
	if cmd.HasSubCommands() && slices.Equal(args, []string{"help"}) {
		return pflag.ErrHelp
	}
	if err := p.checkUnexpected(cmd); err != nil {
		return err
	}

	takes := p.describe(cmd).Takes
	args = takes.clean(takes.own(cmd.Flags()))
	isMissing := len(args) < len(takes.Required)

	switch {
	case isMissing && takes.Mismatch != "":
		return Misusef("%s", takes.Mismatch)
	case isMissing && len(takes.Required) > 1: // there's no way to tell which one the user left out
		return &usageError{problem: errors.New("an argument is missing"), typed: NoArgument}
	case isMissing:
		return MissingArgument(takes.Required[0])
	case takes.Trim && slices.Contains(args, ""):
		return Misusef("an argument is empty")
	}
	return nil
}

// checkUnexpected returns an error if one of the arguments parsed so far doesn't belong. That error takes precedence
// over the flags, even -h: "gateway run job df -h" lacks a "--", and must not succeed by printing the help.
func (p Program) checkUnexpected(cmd *cobra.Command) error {
	for _, arg := range beforeDash(cmd.Flags()) {
		if err := checkDash(cmd.Flags(), arg); err != nil {
			return err
		}
	}

	takes := p.describe(cmd).Takes
	args := takes.own(cmd.Flags())
	hasOwnFlags := cmd.Flags().NFlag() > 0 && !cmd.Flags().Changed("help") // the "true" in "locks --json true" isn't meant as a command

	switch {
	case len(args)-len(takes.Required) <= takes.Optional:
		return nil
	case cmd.HasSubCommands() && !hasOwnFlags && cmd.Flags().ArgsLenAtDash() != 0:
		return p.unknownCommand(cmd, args)
	case takes.Mismatch != "":
		return Misusef("%s", takes.Mismatch)
	}
	extra := args[len(takes.Required)+takes.Optional]
	return &usageError{problem: errors.New("unexpected argument" + mention("%q", extra)), typed: ExtraArgument}
}

// checkFlagValues returns an error if a flag is followed by another flag instead of its value, as in "--id $UNSET
// --role=anon", or by the "--" before another program's command line. pflag would take either as the value.
func (c Command) checkFlagValues(flags *pflag.FlagSet, words []string) error {
	for len(words) > 1 && words[0] != "--" {
		name, isFlag := strings.CutPrefix(words[0], "--")
		words = words[1:]

		flag := flags.Lookup(name)
		if takesValue := isFlag && flag != nil && flag.NoOptDefVal == ""; !takesValue {
			continue
		}

		if words[0] == "--" && c.Takes.Command {
			return missingValue(flag)
		}
		if next := flagNamedBy(flags, words[0]); next != nil {
			return Misusef("--%s needs a value, but --%s follows it; if that is the value, write --%[1]s=VALUE", flag.Name, next.Name)
		}
		words = words[1:]
	}
	return nil
}

// flagNamedBy returns the flag that word names, even if its dashes are wrong. It returns nil if there is none.
func flagNamedBy(flags *pflag.FlagSet, word string) *pflag.Flag {
	typed, _, _ := strings.Cut(spelling.Plain(word), "=")
	name := strings.TrimLeft(typed, "-")

	switch {
	case name == typed:
		return nil
	case len(name) == 1:
		return flags.ShorthandLookup(name)
	}
	return flags.Lookup(name)
}

// checkDash returns an error if arg is a flag whose hyphens a word processor has replaced with a dash.
func checkDash(flags *pflag.FlagSet, arg string) error {
	word, _, _ := strings.Cut(arg, "=")
	plain := spelling.Plain(word)
	name := strings.TrimLeft(plain, "-")

	isFlag := name != plain && flags.Lookup(name) != nil
	if isFlag && plain != word {
		return Misusef("%q has %s; retype it as --%s", word, spelling.Typographic(word), name)
	}
	return nil
}
