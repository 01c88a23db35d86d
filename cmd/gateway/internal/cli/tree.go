package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const programName = "gateway"

// tree builds the cobra commands. It's called for each command line, because a tree holds the values of its flags.
func (p Program) tree(env *Env) *cobra.Command {
	root := &cobra.Command{
		Use:                   programName + " COMMAND",
		DisableFlagsInUseLine: true,
		Short:                 "reverse proxy with distributed locks and rate limits",
		Args:                  p.checkArguments,
		SilenceErrors:         true,
		SilenceUsage:          true,
		CompletionOptions:     cobra.CompletionOptions{DisableDefaultCmd: true},
		RunE: func(*cobra.Command, []string) error {
			fmt.Fprint(env.Stderr, p.overview())
			return ErrUsage
		},
	}
	root.InitDefaultHelpFlag() // otherwise Find reads the "run" in "gateway -h run" as the value of -h
	root.SetOut(env.Stdout)
	root.SetErr(env.Stderr)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return p.explainFlagError(cmd, env.Words, err) })

	for _, c := range p.Commands {
		parent, name := root, c.Name
		if group, last, isNested := strings.Cut(c.Name, " "); isNested {
			parent, name = p.group(root, group, env), last
		}
		parent.AddCommand(p.command(c, name, env))
	}
	return root
}

// group returns the command for a first word like "key", and adds it to root if it's missing.
func (p Program) group(root *cobra.Command, name string, env *Env) *cobra.Command {
	if found, _, _ := root.Find([]string{name}); found != root {
		return found
	}

	group := &cobra.Command{
		Use:                   name + " COMMAND",
		Short:                 "the " + name + " commands",
		Args:                  p.checkArguments,
		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, _ []string) error { // cobra would otherwise exit with 0
			fmt.Fprint(env.Stderr, p.choices(cmd))
			return ErrUsage
		},
	}
	group.InitDefaultHelpFlag()
	root.AddCommand(group)
	return group
}

func (p Program) command(c Command, name string, env *Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:                   strings.TrimSpace(name + " " + c.Args),
		Short:                 c.Summary,
		Example:               c.Example,
		Hidden:                c.Summary == "",
		Args:                  p.checkArguments,
		DisableFlagsInUseLine: true,
	}

	run := c.Action.Declare(cmd.Flags())
	cmd.InitDefaultHelpFlag()
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := p.checkSkippedFlags(cmd, env.Words); err != nil {
			return err
		}

		if first, _, _ := strings.Cut(c.Name, " "); !slices.Contains(p.MustNotBlock, first) {
			env.UnqueueStderr()
		}
		return run(cmd.Context(), *env, c.Takes.clean(args))
	}

	c.addCompletions(cmd, env)
	return cmd
}

// nameOf returns a command's name as in [Command], or "" for the root.
func nameOf(cmd *cobra.Command) string {
	_, name, _ := strings.Cut(cmd.CommandPath(), " ")
	return name
}

// describe returns the description of cmd. It returns the zero value for the root and for a group like "key".
func (p Program) describe(cmd *cobra.Command) Command {
	name := nameOf(cmd)
	if i := slices.IndexFunc(p.Commands, func(c Command) bool { return c.Name == name }); i >= 0 {
		return p.Commands[i]
	}
	return Command{}
}

// Flags returns the command's flags, with their default values.
func (c Command) Flags() *pflag.FlagSet {
	flags := pflag.NewFlagSet(c.Name, pflag.ContinueOnError)
	if c.Action.Declare != nil {
		c.Action.Declare(flags)
	}
	return flags
}
