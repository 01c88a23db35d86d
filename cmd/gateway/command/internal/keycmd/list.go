package keycmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/records/keys"
)

var keysRoute = adminclient.Route{Path: "keys", Timeout: 30 * time.Second}

// listFlags holds the flags of "gateway key list".
type listFlags struct {
	query  url.Values
	admin  *adminclient.Flags
	asJSON bool
}

func (f *listFlags) declare(flags *pflag.FlagSet) {
	f.query = url.Values{}
	f.admin = adminclient.AddFlags(flags)
	cli.QueryFlag(flags, f.query, "project", "only keys in the project with this UUID or `name`")
	cli.QueryFlag(flags, f.query, "unused", "only keys that haven't been used for this `duration`, for example 30d")
	cli.QueryFlag(flags, f.query, "expiring", "only keys that expire within this `duration`, for example 30d, soonest first")
	flags.BoolVar(&f.asJSON, "json", false, "print a JSON array, like /keys on the admin listener")
}

// keyList implements "gateway key list". It prints the keys to stdout and notes about missing data to stderr.
func keyList(ctx context.Context, env cli.Env, f listFlags, _ []string) error {
	var rows []keys.Row
	header, err := adminclient.Fetch(ctx, env, f.admin, keysRoute, f.query, &rows)
	if err != nil {
		return err
	}

	switch {
	case f.asJSON:
		err = json.NewEncoder(env.Stdout).Encode(rows)
	case len(rows) == 0:
		_, err = fmt.Fprintln(env.Stdout, "No keys found.")
	default:
		err = printKeys(env.Stdout, rows)
	}

	since, _ := time.Parse(time.RFC3339, header.Get(keys.HeaderSince))
	fmt.Fprintf(env.Stderr, "note: The list contains only keys used since %s UTC.\n", keyTime(&since))
	env.Warn(header.Values(keys.HeaderIncomplete))
	return err
}

func printKeys(out io.Writer, rows []keys.Row) error {
	t := table.New(out, []table.Column{
		{Heading: "PROJECT"},
		{Heading: "KEY ID"},
		{Heading: "ROLE", Priority: table.Optional},
		{Heading: "PERMISSIONS", Priority: table.Optional},
		{Heading: "EXPIRES (UTC)"},
		{Heading: "FIRST USED", Priority: table.Detail},
		{Heading: "LAST USED"},
		{Heading: "STATE"},
		{Heading: "LIMITS", Priority: table.UnlessEmpty},
	})

	for _, r := range rows {
		expires := keyTime(r.ExpiresAt)
		if r.ExpiresAt == nil && r.LastUsed != nil {
			expires = "never"
		}

		cells := []string{
			r.Label(), r.KeyID, string(r.Role), strings.Join(r.Permissions, ","),
			expires, keyTime(r.FirstUsed), keyTime(r.LastUsed), r.State(time.Now()), r.LimitsText(),
		}
		t.Add(cells...)
	}
	return t.Close()
}

func keyTime(t *time.Time) string {
	if t == nil {
		return ""
	}
	return t.UTC().Format("2006-01-02 15:04")
}
