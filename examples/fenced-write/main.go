// Command fenced-write adds an entry to a report while it holds a lock. schema.sql refuses the write if
// another worker has taken over.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver for PostgreSQL

	locks "github.com/project-locks/gateway/clients/go"
)

// read fetches the report. It also stores the fencing token, so that an earlier holder can't write between our read and
// our write.
const read = `
	INSERT INTO reports VALUES ('sales', '', $1)
	ON CONFLICT (name) DO UPDATE SET fencing_token = excluded.fencing_token RETURNING body`

const write = `UPDATE reports SET body = $1, fencing_token = $2 WHERE name = 'sales'`

func main() {
	db, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	client := locks.New(os.Getenv("LOCKS_URL"), os.Getenv("LOCKS_KEY"))
	err = client.WithLock(context.Background(), "report:sales", func(ctx context.Context, lease *locks.Lease) error {
		var body string
		if err := db.QueryRowContext(ctx, read, lease.FencingToken).Scan(&body); err != nil {
			return err
		}

		_, err := db.ExecContext(ctx, write, body+"written at "+time.Now().String()+"; ", lease.FencingToken)
		return err
	})
	if err != nil {
		log.Fatal(err)
	}
}
