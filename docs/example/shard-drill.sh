#!/usr/bin/env bash
# Rehearses the failover of one shard: starts a Redis Cluster of six nodes on the loopback interface, watches it with
# nines, and kills a primary. Needs nines, redis-server and redis-cli on PATH. Arguments go to nines watch.
set -euo pipefail

dir=$(mktemp -d)
pids=() # of nodes 1 to 6, and of the watch at index 0
trap '{ kill -KILL "${pids[@]}" || true; wait; } 2>/dev/null; rm -rf "$dir"' EXIT

port=700 # the node's number is appended

cli() { env -u REDISCLI_AUTH redis-cli -p "$port$1" "${@:2}"; }

# await NODE TEXT COMMAND... waits until the output of a command contains the text.
await() {
  for _ in {1..150}; do
    [[ $(cli "$1" "${@:3}" 2>&1) == *"$2"* ]] && return
    sleep 0.2
  done
  echo "node $1 did not report $2:" >&2
  tail "$dir/log" >&2
  return 1
}

for n in {1..6}; do
  if (: <>"/dev/tcp/127.0.0.1/$port$n") 2>/dev/null; then
    echo "port $port$n is in use" >&2
    exit 1
  fi
done
for n in {1..6}; do
  redis-server --bind 127.0.0.1 --port "$port$n" --dir "$dir" --dbfilename "$n.rdb" --save '' \
    --cluster-enabled yes --cluster-config-file "$n.conf" --repl-diskless-sync-delay 0 >>"$dir/log" &
  pids[n]=$!
  await "$n" PONG ping
done
cli 1 --cluster create "127.0.0.1:$port"{1..6} --cluster-replicas 1 --cluster-yes >>"$dir/log"
for n in {4..6}; do await "$n" master_link_status:up info replication; done
for n in {1..6}; do await "$n" cluster_state:ok cluster info; done

# Each line on the watch's standard input becomes an annotation.
mkfifo "$dir/annotations"
nines watch redis --endpoints "127.0.0.1:${port}1" --lost --for 35s "$@" <"$dir/annotations" &
pids[0]=$!
exec 3>"$dir/annotations"

sleep 6
echo "crash(leader)" >&3
{ kill -KILL "${pids[2]}" && wait "${pids[2]}"; } 2>/dev/null || true
unset 'pids[2]'

status=0
wait "${pids[0]}" || status=$?
unset 'pids[0]'
exit "$status"
