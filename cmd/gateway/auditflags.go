package main

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"net/url"
	"os"
	"strings"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/records/auditlog"
)

// auditFlags is the command line of gateway audit.
type auditFlags struct {
	question           auditlog.Question
	admin              *adminFlags
	files              []string // empty for the history
	all, asJSON, asCSV bool
}

// parseAudit parses and checks the command line of gateway audit.
func (p process) parseAudit(args []string) (auditFlags, error) {
	f := auditFlags{question: auditlog.Question{Filters: url.Values{}}}
	flags := p.flags("audit")
	addFilterFlags(flags, f.question.Filters, auditlog.Filters)
	addFileFlag(flags, &f.files)

	f.admin = addAdminFlags(flags)
	flags.IntVar(&f.question.Limit, "limit", 10_000, "print at most this `number` of events, the latest ones")
	flags.BoolVar(&f.all, "all", false, "print all events that match")
	flags.BoolVar(&f.asJSON, "json", false, "print JSON, one event per line")
	flags.BoolVar(&f.asCSV, "csv", false, "print CSV")

	if err := flags.Parse(args); err != nil {
		return f, cli.FlagError(err)
	}

	// Parsing stops at the first argument, which is the request id. More flags may follow it.
	if flags.NArg() > 0 {
		if info, err := os.Stat(flags.Arg(0)); err == nil && !info.IsDir() {
			fmt.Fprintf(p.stderr, "%s: %s is a file, not a request id; put --file before each file, or use: zcat -f FILE... | gateway audit --file -\n",
				flags.Name(), plain(flags.Arg(0)))
			return f, cli.ErrUsage
		}

		f.question.Filters.Set("request_id", strings.TrimSpace(flags.Arg(0)))
		if err := cli.Parse(flags, flags.Args()[1:]); err != nil {
			return f, err
		}
	}

	if err := f.check(flags); err != nil {
		fmt.Fprintf(flags.Output(), "%s: %v\n", flags.Name(), err)
		flags.Usage()
		return f, cli.ErrUsage
	}

	if f.all {
		f.question.Limit = math.MaxInt
	}
	return f, nil
}

func (f auditFlags) check(flags *flag.FlagSet) error {
	hasLimit := isSet(flags, "limit")

	switch {
	case len(f.question.Filters) == 0:
		return errors.New("give a request id, or a filter such as --project or --since")
	case f.question.Limit < 1:
		return errors.New("--limit must be at least 1")
	case f.all && hasLimit:
		return errors.New("use either --all or --limit")
	case f.asJSON && f.asCSV:
		return errors.New("use either --json or --csv")
	}
	return f.questions()[0].Check()
}

func (f auditFlags) isForOneRequest() bool {
	return f.question.Filters.Has("request_id") || f.question.Filters.Has("proxy_request_id")
}
