#!/bin/sh
# Starts a service instance. Even if many start concurrently, only one at a time migrates the database.
set -e
cd "$(dirname "$0")"
gateway run migration --wait 10m -- ./migrate.sh
exec "$@"
