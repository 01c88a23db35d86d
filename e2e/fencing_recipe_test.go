package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// fencingRecipe is the SQL in the manual's section on fencing tokens.
type fencingRecipe struct{ alter, read, write, timeout string }

func readFencingRecipe(t *testing.T) fencingRecipe {
	t.Helper()
	blocks := fixture.CodeBlocks(t, "../docs/locks.md", "sql")
	if len(blocks) != 4 {
		t.Fatalf("docs/locks.md has the SQL %q, want a new column, a read, a write and a timeout", blocks)
	}
	return fencingRecipe{blocks[0], blocks[1], blocks[2], blocks[3]}
}

// depositor is a worker that adds 10 to an account with the manual's SQL.
type depositor struct {
	t              *testing.T
	conn           *pgx.Conn
	token, balance int
}

// fill replaces the placeholders of the manual's SQL.
func (d *depositor) fill(sql string) string {
	return strings.NewReplacer("$id", "1", "$token", fmt.Sprint(d.token), "$balance", fmt.Sprint(d.balance+10)).Replace(sql)
}

// run executes a statement, stores the balance that it returns, and reports whether it matched the row.
func (d *depositor) run(sql string) bool {
	sql = d.fill(sql)
	rows, _ := d.conn.Query(d.t.Context(), sql) // the rows report the error
	result, err := pgx.ForEachRow(rows, []any{&d.balance}, func() error { return nil })
	if err != nil {
		d.t.Errorf("%s: %v", sql, err)
	}
	return result.RowsAffected() == 1
}

func TestFencingRecipe_LosesNoUpdate(t *testing.T) {
	t.Parallel()
	recipe := readFencingRecipe(t)
	db := pgtest.Start(t)
	db.Exec(t, "CREATE TABLE account (id int PRIMARY KEY, balance int); INSERT INTO account VALUES (1, 100);"+recipe.alter)

	setUp := func(t *testing.T) (first, second *depositor) {
		db.Exec(t, "UPDATE account SET balance = 100, last_token = DEFAULT")
		return &depositor{t: t, conn: db.Connect(t), token: 1}, &depositor{t: t, conn: db.Connect(t), token: 2}
	}

	t.Run("a frozen worker resumes between the next holder's read and write", func(t *testing.T) {
		first, second := setUp(t)
		first.run(recipe.read)
		second.run(recipe.read)

		if first.run(recipe.write) || first.run(recipe.read) {
			t.Error("a statement of the frozen worker was accepted, want both refused")
		}
		second.wantWrite(recipe, 110)
	})

	t.Run("a transaction commits after the release", func(t *testing.T) {
		first, second := setUp(t)
		first.run("BEGIN")
		first.run(recipe.read)
		first.wantWrite(recipe, 110)

		hasRead := make(chan bool, 1)
		go func() { hasRead <- second.run(recipe.read) }()
		testkit.Eventually(t, "the second worker has read the row or is blocked on it", func() bool {
			return len(hasRead) > 0 || first.run("SELECT 0 FROM pg_locks WHERE NOT granted")
		})

		first.run("COMMIT")
		<-hasRead
		second.wantWrite(recipe, 120)
	})

	t.Run("a worker freezes inside its transaction", func(t *testing.T) {
		first, second := setUp(t)

		// Send everything in one message so that the short timeout can't end the transaction early on a busy machine.
		timeout := strings.Replace(recipe.timeout, "30s", "200ms", 1)
		if _, err := first.conn.Exec(t.Context(), first.fill("BEGIN;"+timeout+recipe.read+recipe.write)); err != nil {
			t.Fatal(err)
		}

		second.run("SET lock_timeout = '60s'") // so that the test fails instead of hanging
		second.run(recipe.read)
		second.wantWrite(recipe, 110)
		if _, err := first.conn.Exec(t.Context(), "COMMIT"); err == nil {
			t.Error("the frozen worker committed after resuming, want its session terminated")
		}
	})
}

// wantWrite writes, then checks the balance by reading it again with the same fencing token.
func (d *depositor) wantWrite(recipe fencingRecipe, want int) {
	d.t.Helper()
	if accepted := d.run(recipe.write) && d.run(recipe.read); !accepted || d.balance != want {
		d.t.Errorf("worker %d wrote and read: got accepted = %v and balance %d, want true and %d", d.token, accepted, d.balance, want)
	}
}

func TestFencingRecipe_CopiesMatchTheManual(t *testing.T) {
	t.Parallel()
	recipe := readFencingRecipe(t)
	for _, file := range []string{"../clients/go/doc.go", "../clients/js/README.md"} {
		if text := harness.ReadFile(t, file); !strings.Contains(text, recipe.read) || !strings.Contains(text, recipe.write) {
			t.Errorf("%s lacks the manual's %q or %q", file, recipe.read, recipe.write)
		}
	}
}
