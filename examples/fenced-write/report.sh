#!/bin/sh
# Adds an entry to a report under a lock. Run it with: gateway run report:sales -- ./report.sh
exec psql "$DATABASE_URL" --quiet --set=ON_ERROR_STOP=1 --set=token="$LOCK_FENCING_TOKEN" <<'SQL'
-- The read also stores the token, so that an earlier holder can't write between this read and the write.
INSERT INTO reports VALUES ('sales', '', :token)
  ON CONFLICT (name) DO UPDATE SET fencing_token = excluded.fencing_token RETURNING body \gset
UPDATE reports SET body = :'body' || 'written at ' || now() || '; ', fencing_token = :token WHERE name = 'sales';
SQL
