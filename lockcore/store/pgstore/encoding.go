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

// encodingWarnings returns a warning if the database encoding isn't UTF8. The gateway stores strings without
// conversion, so they look fine until a database dump converts and garbles them. The texts argument describes the
// affected data. The move argument is the command to suggest for copying that data safely.
func encodingWarnings(encoding, texts, move string) []string {
	if encoding == "UTF8" {
		return nil
	}
	return []string{fmt.Sprintf("the database's encoding is %s, so a dump and restore can garble %s: "+
		"create a database with ENCODING 'UTF8', stop all gateways, and move the data there with %s", encoding, texts, move)}
}

// UsageRisks implements history.RiskReporter.
func (h *historyTables) UsageRisks(ctx context.Context) ([]string, error) {
	var encoding string
	err := h.db.With(ctx, func(conn *pgx.Conn) error { return conn.QueryRow(ctx, selectEncoding).Scan(&encoding) })
	if err != nil {
		return nil, err
	}
	return encodingWarnings(encoding, "user and key ids", "gateway store copy"), nil
}

// noteEncoding queues a statement that reads the database encoding and saves it for the Warnings method.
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
