#!/bin/sh
# Measures the write downtime of MySQL with only its own client, as an independent check:
#
#   mysql-outage.sh MYSQL SECONDS HOST...
#
# MYSQL is the path of the client, and MYSQL_PWD the password of the user nines. It runs one write loop per host for
# SECONDS. Each has a single process, because a login per write would take CPU time from the servers.
# It prints the longest time between successful writes on any node, in milliseconds.
set -eu
mysql=$1 seconds=$2
shift 2
written=$(mktemp)
trap 'rm -f "$written"' EXIT
for host; do
  while sleep 0.05; do
    echo "insert into kv values ('outage', 1, '') on duplicate key update id = id + 1;" \
      "select unix_timestamp(now(3)) where row_count() > 0;" || exit
  done | timeout "$seconds" "$mysql" --no-defaults --host "$host" --user nines --batch --skip-column-names --unbuffered --force nines \
    >>"$written" 2>/dev/null &
done
wait
sort -n "$written" | awk '
  NR > 1 && $1 - last > longest { longest = $1 - last }
  { last = $1 }
  END { printf "%.0f", longest * 1000 }'
