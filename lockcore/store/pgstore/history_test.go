package pgstore

import (
	"testing"

	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestHistory(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	t.Run("in the store", func(t *testing.T) { historytest.Run(t, start(t, server.URL())) })
	t.Run("behind PgBouncer, while the standby is missing", func(t *testing.T) {
		url := server.StartPgBouncer(t)
		server.WaitForStandby(t, true)
		historytest.Run(t, Config{URL: url})
	})
}

func BenchmarkHistory(b *testing.B) {
	historytest.Bench(b, func(b *testing.B) (history.Storage, func() int64) {
		server := pgtest.Start(b, "shared_buffers=128MB") // PostgreSQL's default
		tables, err := openHistoryTables(server.URL())
		must(b, err)
		conn := server.Connect(b)
		return tables, func() (size int64) {
			must(b, conn.QueryRow(b.Context(), "SELECT pg_total_relation_size('gateway_audit.records')").Scan(&size))
			return size
		}
	})
}
