package keycmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/keycmd/keyimport"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// maxImportMessages is the maximum number of invalid lines that an import reports. The same limit applies separately to
// warnings from the registry.
const maxImportMessages = 100

// importFlags holds the flags of "gateway key import".
type importFlags struct {
	dryRun bool
}

func (f *importFlags) declare(flags *pflag.FlagSet) {
	flags.BoolVar(&f.dryRun, "dry-run", false, "check the file and print what would change, without applying it")
}

// keyImport implements "gateway key import". It prints a summary to stdout, and notes and line errors to stderr.
func keyImport(ctx context.Context, env cli.Env, f importFlags, args []string) error {
	plan, err := planImport(ctx, env, args[0])
	if mistakes, ok := errors.AsType[keyimport.Mistakes](err); ok {
		printMistakes(env, mistakes)
	}
	if err != nil {
		return err
	}

	fmt.Fprint(env.Stdout, plan.Summary())
	for _, note := range plan.Notes() {
		fmt.Fprintln(env.Stderr, "note:", note)
	}
	for _, line := range plan.KeysNotInFile() {
		fmt.Fprintln(env.Stderr, " ", spelling.Printable(line))
	}

	if f.dryRun {
		_, err = fmt.Fprintln(env.Stdout, "This was a dry run, so nothing was changed.")
		return err
	}

	if err := applyImport(ctx, env, plan); err != nil {
		return err
	}
	_, err = fmt.Fprintln(env.Stdout, "The import is complete.")
	return err
}

func planImport(ctx context.Context, env cli.Env, path string) (*keyimport.Plan, error) {
	client, err := manager.FromEnv(env)
	if err != nil {
		return nil, err
	}

	file, err := readKeys(env, path)
	inFile, _ := errors.AsType[keyimport.Mistakes](err)
	if err != nil && len(file.Rows) == 0 {
		return nil, err
	}

	// Check the valid rows against the registry even if other rows are invalid, so that one run reports every error.
	plan, err := keyimport.NewPlan(ctx, client, file)
	conflicts, _ := errors.AsType[keyimport.Mistakes](err)
	if all := slices.Concat(inFile, conflicts); len(all) > 0 {
		return nil, all
	}
	return plan, err
}

func readKeys(env cli.Env, path string) (keyimport.File, error) {
	if path == "-" {
		cli.EndOnSignals()
		return keyimport.Read(env.Stdin)
	}

	file, err := os.Open(path)
	if err != nil {
		return keyimport.File{}, fmt.Errorf("can't open the file: %w", errors.Unwrap(err)) // omit the path, in case it's actually an API key
	}
	defer file.Close() //nolint:errcheck // only read
	return keyimport.Read(file)
}

func printMistakes(env cli.Env, mistakes keyimport.Mistakes) {
	slices.SortStableFunc(mistakes, func(a, b keyimport.Mistake) int { return a.Line - b.Line })
	for _, mistake := range mistakes[:min(len(mistakes), maxImportMessages)] {
		fmt.Fprintln(env.Stderr, spelling.Printable(mistake.String()))
	}
	if more := len(mistakes) - maxImportMessages; more > 0 {
		fmt.Fprintf(env.Stderr, "and %d more\n", more)
	}
}

// applyImport applies the plan, showing progress if stdout is a terminal. It prints warnings at the end so that they
// don't garble the progress line.
func applyImport(ctx context.Context, env cli.Env, plan *keyimport.Plan) error {
	const pause = 200 * time.Millisecond
	var (
		warnings []string
		shown    time.Time
	)
	showsProgress := table.IsInteractive(env.Stdout)

	err := plan.Apply(ctx, func(progress keyimport.Progress) {
		for _, warning := range progress.Warnings {
			warnings = append(warnings, fmt.Sprintf("line %d: %s", progress.Line, warning))
		}
		if showsProgress && (time.Since(shown) >= pause || progress.Done == progress.Total) {
			shown = time.Now()
			fmt.Fprintf(env.Stdout, "\r%d of %d changes", progress.Done, progress.Total)
		}
	})
	if !shown.IsZero() {
		fmt.Fprintln(env.Stdout)
	}

	if more := len(warnings) - maxImportMessages; more > 0 {
		warnings = append(warnings[:maxImportMessages], fmt.Sprintf("and %d more", more))
	}
	env.Warn(warnings)
	return err
}
