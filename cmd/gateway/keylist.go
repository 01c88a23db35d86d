package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/records/keys"
)

const keyListTimeout = 30 * time.Second

// keyList is gateway key list. It prints the keys on stdout, and notes about what the list lacks on stderr.
func (p process) keyList(ctx context.Context, args []string) error {
	p.unqueueStderr()
	flags := p.flags("key list")
	query := url.Values{}
	admin := addAdminFlags(flags)
	queryFlag(flags, query, "project", "only keys of the project with this UUID or `name`")
	queryFlag(flags, query, "unused", "only keys that haven't been used for this `duration`, for example 30d")
	asJSON := flags.Bool("json", false, "print a JSON array, as /keys on the admin listener does")
	if err := cli.Parse(flags, args); err != nil {
		return err
	}

	rows, header, err := p.fetchKeys(ctx, admin, query)
	if err != nil {
		return err
	}

	switch {
	case *asJSON:
		err = json.NewEncoder(p.stdout).Encode(rows)
	case len(rows) == 0:
		_, err = fmt.Fprintln(p.stdout, "No keys found.")
	default:
		err = printKeys(p.stdout, rows)
	}

	since, _ := time.Parse(time.RFC3339, header.Get(keys.HeaderSince))
	fmt.Fprintf(p.stderr, "note: The list has only keys that were used since %s UTC.\n", keyTime(&since))
	for _, lack := range header.Values(keys.HeaderIncomplete) {
		fmt.Fprintln(p.stderr, "warning:", plain(lack))
	}
	return err
}

func (p process) fetchKeys(ctx context.Context, admin *adminFlags, query url.Values) (rows []keys.Row, header http.Header, err error) {
	base, err := admin.url(p.environ)
	if err != nil {
		return nil, nil, err
	}
	target := base.JoinPath("keys")
	target.RawQuery = query.Encode()

	ctx, cancel := context.WithTimeout(ctx, keyListTimeout)
	defer cancel()
	if header, err = adminapi.Get(ctx, target, &rows); err != nil {
		return nil, nil, adminError(base, err)
	}
	return rows, header, nil
}

func printKeys(out io.Writer, rows []keys.Row) error {
	buffered := bufio.NewWriter(out)
	table := tabwriter.NewWriter(buffered, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PROJECT\tKEY ID\tROLE\tPERMISSIONS\tEXPIRES (UTC)\tFIRST USED\tLAST USED\tSTATE")

	for _, r := range rows {
		expires := keyTime(r.ExpiresAt)
		if r.ExpiresAt == nil && r.LastUsed != nil {
			expires = "never"
		}

		cells := []string{
			r.Label(), r.KeyID, string(r.Role), strings.Join(r.Permissions, ","),
			expires, keyTime(r.FirstUsed), keyTime(r.LastUsed), r.State(time.Now()),
		}
		for i, cell := range cells {
			cells[i] = cmp.Or(plain(cell), "-")
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	return errors.Join(table.Flush(), buffered.Flush())
}

func keyTime(t *time.Time) string {
	if t == nil {
		return ""
	}
	return t.UTC().Format("2006-01-02 15:04")
}
