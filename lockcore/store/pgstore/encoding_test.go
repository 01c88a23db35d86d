package pgstore

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestEncoding_WarnsUnlessUTF8(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	for encoding, want := range map[string]int{"UTF8": 0, "LATIN1": 1, "SQL_ASCII": 1} {
		db := pgtest.Database{Addr: server.Addr, Name: "in_" + strings.ToLower(encoding)}
		server.Exec(t, "CREATE DATABASE "+db.Name+" OWNER gateway TEMPLATE template0 ENCODING '"+encoding+"'")

		loaded, err := registry.Load(t.Context(), openRegistry(t, Config{URL: db.URL()}, false), registry.Config{})
		must(t, err)
		tables, err := openHistoryTables(db.URL())
		must(t, err)
		risks, err := tables.UsageRisks(t.Context())
		must(t, err)
		must(t, tables.Close())

		for part, warnings := range map[string][]string{"the registry": loaded.Warnings(), "usage": risks} {
			text := strings.Join(warnings, "")
			if len(warnings) != want || strings.Count(text, "is "+encoding) != want || strings.Count(text, "stop all gateways") != want {
				t.Errorf("in %s, the warnings about %s are %q; want %d that name the encoding and say to stop the gateways", encoding, part, warnings, want)
			}
		}
	}
}
