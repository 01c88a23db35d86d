package command

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
	"github.com/project-locks/gateway/internal/setup/explained"
)

// projectShow is gateway project show. It prints a project's entry, usage, limits and keys.
func (p process) projectShow(ctx context.Context, args []string) error {
	flags := p.flags("project show")
	asJSON := flags.Bool("json", false, "print the project as JSON, with its keys in the field keys")
	words, err := cli.ParseArguments(flags, args, 0, projectArgument)
	if err != nil {
		return err
	}

	client, id, err := p.findProject(ctx, words[0])
	if err != nil {
		return err
	}
	project, err := client.Show(ctx, id)
	if err != nil {
		return err
	}

	var keys []manager.Key
	err = client.Keys(ctx, id, func(page []manager.Key) error {
		keys = append(keys, page...)
		return nil
	})
	if err != nil {
		return err
	}

	defer p.warnIncomplete(project.Warnings)
	if *asJSON {
		return printProjectJSON(p.stdout, project, keys)
	}
	return errors.Join(printProject(p.stdout, project), printIssuedKeys(p.stdout, keys))
}

func printProjectJSON(out io.Writer, project manager.Project, keys []manager.Key) (err error) {
	list := make([]manager.Members, len(keys))
	for i, key := range keys {
		list[i] = key.Members
	}
	if project.Members["keys"], err = json.Marshal(list); err != nil {
		return err
	}
	return printJSONLine(out, project.Members)
}

func printProject(out io.Writer, project manager.Project) error {
	used := "unavailable"
	if project.Usage != nil {
		used = fmt.Sprintf("%d today, %d this month", project.Usage.Today, project.Usage.ThisMonth)
	}

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printCells(table, []string{"project", project.ID.String()})
	printCells(table, []string{"name", project.Name})
	printCells(table, []string{"plan", project.Plan})
	printCells(table, []string{"suspended", cmp.Or(project.Members.Text("suspended"), "no")})
	printCells(table, []string{"requests", used})
	if u := project.Usage; u != nil && !u.MonthEndsAt.IsZero() {
		printCells(table, []string{"credits", fmt.Sprintf("%d today, %d this month", u.CreditsToday, u.CreditsThisMonth)})
		printCells(table, []string{"month ends", u.MonthEndsAt.UTC().Format("2006-01-02 15:04 UTC")})
	}

	printLimits(table, project)
	return table.Flush()
}

func printLimits(table *tabwriter.Writer, project manager.Project) {
	fmt.Fprintln(table, "\nLIMIT\tVALUE\tFROM")
	own := project.OwnLimits()
	for _, name := range project.Limits.Names() {
		source := cmp.Or(project.LimitSources[name], "inherited") // a gateway of 0.7.0 doesn't say from where
		if own[name] != nil {
			source = explained.ByProject
		}
		printCells(table, []string{name, cmp.Or(project.Limits.Text(name), explained.Unlimited), source})
	}

	for _, limit := range project.RouteLimits {
		for _, field := range limit.Without("route", "source").Names() {
			printCells(table, []string{explained.Label(field, limit.Text("route")), limit.Text(field), limit.Text("source")})
		}
	}
}

func printIssuedKeys(out io.Writer, keys []manager.Key) error {
	if len(keys) == 0 {
		_, err := fmt.Fprintln(out, "\nIt has no issued or adopted keys.")
		return err
	}

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nKEY ID\tLABEL\tLAST FOUR\tROLE\tPERMISSIONS\tEXPIRES (UTC)\tSTATE")
	for _, key := range keys {
		expires := ""
		if !key.ExpiresAt.IsZero() {
			expires = keyTime(&key.ExpiresAt)
		} else if !key.Signed {
			expires = "never"
		}
		printCells(table, []string{key.ID, key.Label, key.LastFour, string(key.Role), strings.Join(key.Permissions, ","), expires, keyState(key)})
	}
	return table.Flush()
}

func keyState(key manager.Key) string {
	switch {
	case key.Signed:
		return "revoked (a signed key)"
	case key.Revoked:
		return "revoked"
	case !key.ExpiresAt.IsZero() && !key.ExpiresAt.After(time.Now()):
		return "expired"
	}
	return "active"
}

// projectList is gateway project list.
func (p process) projectList(ctx context.Context, args []string) error {
	flags := p.flags("project list")
	asJSON := flags.Bool("json", false, "print JSON, one project per line")
	if err := cli.Parse(flags, args); err != nil {
		return err
	}

	client, err := p.managerClient()
	if err != nil {
		return err
	}

	list := pagedList[manager.Project]{
		out: p.stdout, asJSON: *asJSON, header: "PROJECT\tNAME\tPLAN\tSUSPENDED\tOWN LIMITS",
		row: func(project manager.Project) (manager.Members, []string) {
			cells := []string{project.ID.String(), project.Name, project.Plan, project.Members.Text("suspended"), project.OwnLimits().String()}
			return project.Members, cells
		},
	}
	return list.end(client.Projects(ctx, list.print), "No projects are registered.")
}

// projectChanges is gateway project changes. It prints the changes of one project or of all, the oldest first.
func (p process) projectChanges(ctx context.Context, args []string) error {
	flags := p.flags("project changes")
	asJSON := flags.Bool("json", false, "print JSON, one change per line, with its request id")
	words, err := cli.ParseArguments(flags, args, 1)
	if err != nil {
		return err
	}

	client, err := p.managerClient()
	if err != nil {
		return err
	}

	var id uuid.UUID
	if len(words) > 0 {
		id, err = client.Find(ctx, words[0])
	} else {
		err = client.Check(ctx)
	}
	if err != nil {
		return err
	}

	list := pagedList[manager.Change]{
		out: p.stdout, asJSON: *asJSON, header: "NUMBER\tTIME (UTC)\tBY\tPROJECT\tKEY ID\tNEW STATE",
		row: func(c manager.Change) (manager.Members, []string) {
			state := c.State.Without("project_id", "key_id").String()
			return c.Members, []string{strconv.FormatInt(c.Number, 10), c.Time.UTC().Format(time.DateTime), c.By, c.Project.String(), c.KeyID, state}
		},
	}
	return list.end(client.Changes(ctx, id, list.print), "No changes found.")
}

// pagedList prints a list page by page, so that a long one needs no more memory than a short one.
type pagedList[T any] struct {
	out     io.Writer
	asJSON  bool
	header  string
	row     func(T) (object manager.Members, cells []string)
	printed int // number of entries so far
}

func (l *pagedList[T]) print(page []T) error {
	table := tabwriter.NewWriter(l.out, 0, 0, 2, ' ', 0)
	if !l.asJSON && l.printed == 0 && len(page) > 0 {
		fmt.Fprintln(table, l.header)
	}

	for _, entry := range page {
		object, cells := l.row(entry)
		if !l.asJSON {
			printCells(table, cells)
		} else if err := printJSONLine(l.out, object); err != nil {
			return err
		}
	}

	l.printed += len(page)
	return table.Flush()
}

// end takes the result of reading the pages, and returns that of the command. It prints none in place of an empty table.
func (l *pagedList[T]) end(err error, none string) error {
	switch {
	case err != nil && l.printed > 0:
		return fmt.Errorf("the list is incomplete: %w", err)
	case err == nil && l.printed == 0 && !l.asJSON:
		_, err = fmt.Fprintln(l.out, none)
	}
	return err
}

// printJSONLine prints an object as one line, in which a terminal finds nothing to act on.
func printJSONLine(out io.Writer, object manager.Members) error {
	line, err := json.Marshal(object)
	if err != nil {
		return err
	}

	lines := newEventLines(out)
	lines.print(&audit.Entry{Line: append(line, '\n')})
	return lines.flush()
}
