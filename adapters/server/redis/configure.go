package redis

// configure is the shell script that turns the generated files redis.first and sentinel.first into those that the
// processes read. Both processes record the current master in their files, so a restart leaves those alone. If a
// generated file has changed, as in an upgrade, it replaces the old one except for that state.
const configure = `set -e
for f in redis sentinel; do
  if ! test -e $f.conf; then
    cp $f.first $f.conf
  elif test "$(cat $f.first)" != "$(cat $f.applied)"; then
    awk '` + keepState + `' $f.conf $f.first >$f.next
    mv $f.next $f.conf
  fi
  cp $f.first $f.applied
done`

// keepState is the awk program that prints its second file with the state of its first: the master, the epochs,
// and the known replicas and Sentinels.
const keepState = `
  { state = $1 == "replicaof" || $1 == "sentinel" && $2 ~ /^known-|-epoch$/; monitor = $1 == "sentinel" && $2 == "monitor" }
  NR == FNR { if (state) kept = kept $0 "\n"; if (monitor) { host = $4; port = $5 }; next }
  monitor { $4 = host; $5 = port }
  !state { print }
  END { printf "%s", kept }`
