// Package locklist implements "gateway locks", which shows a project's locks once or continuously.
package locklist

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"slices"
	"strconv"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// View specifies which locks to show and in what format.
type View struct {
	Prefix    string
	OlderThan time.Duration
	JSON      bool
}

// Show prints the locks once.
func (v View) Show(ctx context.Context, client *locks.Client, out io.Writer) error {
	return v.print(out, client.List(ctx, v.Prefix))
}

// print prints the locks that the view selects: held locks first, then the marks that record each job's last success.
func (v View) print(out io.Writer, all iter.Seq2[locks.Lock, error]) error {
	var held, marks []locks.Lock
	for lock, err := range all {
		switch {
		case err != nil:
			return err
		case mark.Is(lock.Key):
			if v.OlderThan == 0 { // OlderThan is for finding stuck work, so it excludes finished jobs
				marks = append(marks, lock)
			}
		case max(0, time.Since(lock.AcquiredAt)) >= v.OlderThan: // the gateway's clock may be ahead of this one
			held = append(held, lock)
		}
	}

	if v.JSON {
		return PrintJSON(out, slices.Concat(held, marks)...)
	}
	return printTable(out, held, marks)
}

// Summary describes who holds a lock. If the lock records a job's last success, it describes who ran the job and when.
func Summary(lock locks.Lock) string {
	if mark.Is(lock.Key) {
		return "done by " + mark.Worker(lock.Holder) + " at " + humanize.Clock(lock.AcquiredAt)
	}
	return "held by " + lock.Holder
}

// PrintJSON prints one lock per line.
func PrintJSON(out io.Writer, all ...locks.Lock) error {
	encoder := json.NewEncoder(out)
	for _, lock := range all {
		line := struct {
			locks.Lock
			DoneBy string `json:"done_by,omitempty"`
		}{Lock: lock}
		if mark.Is(lock.Key) {
			line.DoneBy = mark.Worker(lock.Holder)
		}
		if err := encoder.Encode(line); err != nil {
			return err
		}
	}
	return nil
}

// bySlot orders locks by base key, then by slot number.
func bySlot(a, b locks.Lock) int {
	aBase, aSlot := slots.Split(a.Key)
	bBase, bSlot := slots.Split(b.Key)
	return cmp.Or(cmp.Compare(aBase, bBase), cmp.Compare(aSlot, bSlot))
}

// PrintTable prints held locks in the same table format as "gateway locks".
func PrintTable(out io.Writer, held []locks.Lock) error { return printTable(out, held, nil) }

func printTable(out io.Writer, held, marks []locks.Lock) error {
	t := table.New(out, []table.Column{
		{Heading: "LOCK"},
		{Heading: "HOLDER"},
		{Heading: "HELD FOR"},
		{Heading: "ENDS IN"},
		{Heading: "FENCING TOKEN", Priority: table.Optional},
		{Heading: "WAITING", Priority: table.UnlessEmpty},
	})

	slices.SortStableFunc(held, bySlot)
	for _, lock := range held {
		t.AddWithBlanks(lock.Key, lock.Holder, humanize.ShortDuration(time.Since(lock.AcquiredAt)), humanize.ShortDuration(time.Until(lock.ExpiresAt)),
			strconv.FormatInt(lock.FencingToken, 10), fmt.Sprint(lock.Waiting))
	}

	below := table.NewText(out)
	if len(held) == 0 {
		fmt.Fprintln(below, "No locks are held.")
	}
	if len(marks) > 0 {
		fmt.Fprintln(below)
	}
	for _, lock := range marks {
		below.Field(lock.Key, Summary(lock))
	}
	return cmp.Or(t.Close(), below.Flush())
}
