#!/bin/sh
# A worker for demo.sh. Arguments: its name, the lease TTL, and optionally "freeze" to freeze between two writes.
set -eu
name=$1 ttl=$2 fate=${3:-}

gateway locks acquire report --ttl "$ttl" --holder "$name" --save "$name.lease" >/dev/null 2>"$name.log"
token=$(sed 's/.*"fencing_token": *\([0-9]*\).*/\1/' "$name.lease")
echo "$name  holds the lock for $ttl, with the fencing token $token"

# Fencing takes just one header: the gateway forwards the request only while this is the lock's current lease.
write() {
  response=$(curl -sS -w ' %{http_code}' -X PUT "$LOCKS_URL/report" --data-urlencode "text=$1" \
    -H "Authorization: Bearer $LOCKS_KEY" -H "X-Volcano-Fence: report=$token")
  echo "$name  writes \"$1\": $response"
}

if [ "$fate" = freeze ]; then
  write "draft by $name"
  echo "$name  freezes"
  touch frozen
  kill -STOP $$ # simulates a long GC pause or a suspended VM
  echo "$name  wakes up, and believes that it still holds the lock"
fi
write "report by $name"
