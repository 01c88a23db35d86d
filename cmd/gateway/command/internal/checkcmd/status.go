package checkcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/text/spelling"
)

var (
	noticesRoute  = adminclient.Route{Path: "notices", Timeout: 20 * time.Second}
	failuresRoute = adminclient.Route{Path: "failures", Timeout: 5 * time.Second}
)

// statusFlags holds the flags of "gateway status".
type statusFlags struct {
	addresses    []string
	passwordFile string
	quiet        bool
	asJSON       bool
}

func (f *statusFlags) declare(flags *pflag.FlagSet) {
	flags.StringArrayVar(&f.addresses, "admin", nil, "`URL` of a gateway's admin listener; repeat it to add fallbacks (default: GATEWAY_ADMIN_ADDR, or http://127.0.0.1:9090)")
	flags.StringVar(&f.passwordFile, "password-file", "", adminclient.PasswordFileUsage)
	flags.BoolVar(&f.quiet, "quiet", false, "print output only on failure; useful with cron")
	flags.BoolVar(&f.asJSON, "json", false, "print a JSON array, like /notices on the admin listener")
}

// showStatus implements "gateway status". It exits with status 1 if no gateway responds or any notice is critical.
func showStatus(ctx context.Context, env cli.Env, f statusFlags, _ []string) error {
	response, err := fetchNotices(ctx, env, f.addresses, f.passwordFile)
	if err != nil {
		return err
	}
	notices := response.notices

	fails := slices.ContainsFunc(notices, func(n health.Notice) bool { return n.Severity == health.Critical })
	if f.quiet && !fails {
		return nil
	}

	for _, failure := range response.failures {
		fmt.Fprintln(env.Stderr, "warning:", failure)
	}
	if f.asJSON {
		err = json.NewEncoder(env.Stdout).Encode(notices)
	} else {
		err = printNotices(env.Wrapped(env.Stdout), notices)
	}

	if err == nil && !f.quiet && !f.asJSON {
		err = printSummary(ctx, env, response)
	}

	if err == nil && fails {
		return cli.ExitCode(1)
	}
	return err
}

// printSummary prints the summary that follows the notices: overall health, recent failures and where to look next.
func printSummary(ctx context.Context, env cli.Env, response statusResponse) error {
	var lines strings.Builder

	// On error, just omit the recent failures.
	var recent struct{ Text string }
	_, err := adminclient.Fetch(ctx, env, response.admin, failuresRoute, nil, &recent)
	hasFailures := err == nil && recent.Text != ""

	switch {
	case len(response.notices) > 0:
	case hasFailures:
		fmt.Fprintln(&lines, "No gateway reports an ongoing problem.")
	default:
		fmt.Fprintln(&lines, "All is well.")
	}

	if hasFailures {
		fmt.Fprintln(&lines, spelling.Printable(recent.Text))
	}
	if response.forwards {
		fmt.Fprintln(&lines, "To see which endpoints are slow or failing, and for whom: gateway traffic")
	}

	_, err = io.WriteString(env.Wrapped(env.Stdout), lines.String())
	return err
}

// statusResponse is the status reported by the first gateway that responded.
type statusResponse struct {
	admin    *adminclient.Flags
	notices  []health.Notice
	forwards bool    // whether the gateway forwards requests
	failures []error // errors from the gateways tried earlier
}

func fetchNotices(ctx context.Context, env cli.Env, addresses []string, passwordFile string) (r statusResponse, err error) {
	if len(addresses) == 0 {
		addresses = []string{""} // use the default address
	}

	for _, address := range addresses {
		r.admin = &adminclient.Flags{Address: address, PasswordFile: passwordFile}
		header, err := adminclient.Fetch(ctx, env, r.admin, noticesRoute, nil, &r.notices)
		if err == nil {
			r.forwards = header.Get(adminapi.HeaderForwards) != ""
			return r, nil
		}
		r.failures = append(r.failures, err)
	}

	if len(r.failures) == 1 {
		return r, r.failures[0]
	}
	return r, fmt.Errorf("no gateway responded with its status:\n%w", errors.Join(r.failures...))
}

func printNotices(out io.Writer, notices []health.Notice) error {
	var lines strings.Builder
	for _, n := range notices {
		fmt.Fprintf(&lines, "%-8s  %s\n", spelling.Printable(string(n.Severity)), spelling.Printable(n.Title))
		for _, part := range partsOf(n) {
			if part.text != "" {
				fmt.Fprintf(&lines, "%-8s  %s%s\n", "", part.label, spelling.Printable(health.OneLine(part.text)))
			}
		}
	}

	_, err := io.WriteString(out, lines.String())
	return err
}

// noticePart is a line below a notice's title.
type noticePart struct{ label, text string }

func partsOf(n health.Notice) []noticePart {
	// Omit the labels if the notice has only free text, like a notice about limits.
	if n.Meanwhile == "" && n.Advice == "" {
		return []noticePart{{"", n.Text}}
	}
	return []noticePart{
		{"Cause:      ", n.Cause},
		{"            ", n.Also},
		{"Meanwhile:  ", n.Meanwhile},
		{"To do:      ", n.Advice},
	}
}
