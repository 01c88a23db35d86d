#!/bin/sh
# Applies any pending migrations, as most migration tools do.
set -e
export PSQLRC=/dev/null PGOPTIONS='--client-min-messages=warning'
run() { psql "$DATABASE_URL" --quiet --tuples-only --no-align --set=ON_ERROR_STOP=1 "$@"; }

run --command='CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)'
for file in migrations/*.sql; do
  name=$(basename "$file" .sql)
  if [ -z "$(run --command="SELECT 1 FROM migrations WHERE name = '$name'")" ]; then
    run --single-transaction --file="$file" --command="INSERT INTO migrations VALUES ('$name')"
    echo "migrated: $name"
  fi
done
