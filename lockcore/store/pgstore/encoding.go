package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/registry/changes"
)

var (
	_ history.RiskReporter = (*historyTables)(nil)
	_ changes.Warner       = (*registryTable)(nil)
)

const selectEncoding = "SELECT current_setting('server_encoding')"

// encodingWarnings warns about a database that isn't in UTF8. The gateway's texts reach it unconverted, so they look right
// until a dump converts them. The command in move copies them unconverted too.
func encodingWarnings(encoding, texts, move string) []string {
	if encoding == "UTF8" {
		return nil
	}
	return []string{fmt.Sprintf("the database's encoding is %s, so a dump and restore can garble %s: "+
		"create a database with ENCODING 'UTF8', and move there with %s", encoding, texts, move)}
}

// UsageRisks implements history.RiskReporter.
func (h *historyTables) UsageRisks(ctx context.Context) ([]string, error) {
	var encoding string
	err := h.db.With(ctx, func(conn *pgx.Conn) error { return conn.QueryRow(ctx, selectEncoding).Scan(&encoding) })
	if err != nil {
		return nil, err
	}
	return encodingWarnings(encoding, "the ids of users and keys", "gateway store copy"), nil
}

// noteEncoding adds a statement that finds out what Warnings returns.
func (r *registryTable) noteEncoding(b *pgx.Batch) {
	b.Queue(selectEncoding).QueryRow(func(row pgx.Row) error {
		var encoding string
		if err := row.Scan(&encoding); err != nil {
			return err
		}
		r.encoding.Store(&encoding)
		return nil
	})
}

// Warnings implements changes.Warner.
func (r *registryTable) Warnings() []string {
	encoding := r.encoding.Load()
	if encoding == nil {
		return nil
	}
	return encodingWarnings(*encoding, "names and revoked key ids", "gateway registry copy")
}
