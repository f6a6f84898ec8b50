#!/bin/sh
# Runs an application, and beside it a loop that sends it a write five times a second. The loop logs when it sends each
# request, and when one has succeeded.
(
  while sleep 0.2; do
    echo "curl $$ sent $(date +%s.%N)"
    curl -sf -m 10 -o /dev/null -X PUT -d x "http://127.0.0.1:$PORT/orders/curl" && echo "curl $$ served $(date +%s.%N)" &
  done
) &
exec "$@"
