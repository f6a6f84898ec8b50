package view

// faultTemplates has the words for each form of a fault: see [formOf]. $L is what a link loses.
var faultTemplates = map[string]string{
	"kill($A)":           "$A loses power",
	"host-down($A)":      "$A's host goes down",
	"restart($A)":        "$A restarts",
	"crash-loop($A, $1)": "$A loses power after every $1 of uptime",
	"crash($A)":          "$A crashes",
	"crash($A, $1)":      "$A's $1 crashes",
	"stop($A)":           "$A stops gracefully",
	"pause($A)":          "$A is paused",
	"throttle($A, $1)":   "$A is limited to $1 CPU",

	"isolate($A)":             "$A is isolated",
	"partition($A | rest)":    "$A is partitioned from the rest",
	"partition(rest | $A)":    "$A is partitioned from the rest",
	"partition($A | $B)":      "$A-$B link cut",
	"partition($A | clients)": "clients cannot reach $A",
	"one-way($A -> rest)":     "$A cannot send",
	"one-way(rest -> $A)":     "$A receives nothing",
	"one-way($A -> $B)":       "$A cannot send to $B",
	"bridge($A)":              "only $A links two halves",
	"quorum-loss($A)":         "only $A reaches a quorum",
	"constrained($A, $1)":     "only stale $A reaches a quorum",
	"chained($A)":             "leader-$A link cut",
	"delay($A, $1)":           "$A's links +$1",
	"delay($A -> rest, $1)":   "$A sends $1 late",
	"delay(rest -> $A, $1)":   "$A receives $1 late",
	"delay($A -> $B, $1)":     "$A sends to $B $1 late",
	"loss($A, $1)":            "$A: $1 $L loss",
	"loss($A -> rest, $1)":    "$1 $L loss from $A",
	"loss(rest -> $A, $1)":    "$1 $L loss to $A",
	"loss($A -> $B, $1)":      "$1 $L loss from $A to $B",
	"append-loss($A)":         "$A receives no log entries",
	"duplicate($A, $1)":       "$A: $1 of messages duplicated",
	"hold-back($A, $1)":       "$A: messages held back for $1",
	"hold-back($A -> $B, $1)": "messages from $A to $B held back for $1",
	"reorder($A, $1, $2)":     "$A: $1 of messages reordered",
	"rate($A, $1)":            "$A's links limited to $1",
	"rate($A -> rest, $1)":    "$A sends at most $1",
	"flaky($A, $1)":           "$A's links flap",
	"swizzle($A, $1)":         "$A clogs and unclogs",
	"reset($A)":               "$A's connections reset",
	"reset($A, $1)":           "$A's connections reset every $1",

	"slow-sync($A, $1)": "$A's fsync +$1",
	"stall($A)":         "$A's disk stalls",
	"io-error($A)":      "$A's disk fails",
	"disk-full($A)":     "$A's disk is full",
	"disk-full($A, $1)": "$A's disk is full",
	"corrupt($A, $1)":   "$A's data is corrupted ($1)",
	"torn-write($A)":    "$A has a torn write",
	"corrupt($A)":       "$A's data is corrupted",

	"skew($A, $1)":       "$A's clock is off by $1",
	"strobe($A, $1, $2)": "$A's clock jumps by $1 every $2",
	"drift($A, $1)":      "$A's clock drifts by $1",

	"transfer-leader($A)": "leadership moves to $A",
	"remove($A)":          "$A is removed",
	"replace($A)":         "$A is replaced",

	"delete-pod($A)":       "$A's pod is deleted",
	"force-delete-pod($A)": "$A's pod is force-deleted",
	"evict-pod($A)":        "$A's pod is evicted",
	"drain($A)":            "$A's host is drained",
}

// wholeFaults has the words for faults that no template describes well.
var wholeFaults = map[string]string{
	"restart(rolling)":               "rolling restart",
	"restart(rolling, graceful)":     "graceful rolling restart",
	"partition(majority | minority)": "minority is partitioned from the majority",
	"partition(minority | majority)": "minority is partitioned from the majority",
	"quorum-loss(follower)":          "only one follower reaches a quorum",
	"ring()":                         "nodes reach only their neighbors",
	"move-slots()":                   "slots move between shards",
	"rollout()":                      "pods are replaced in turn",
}

var failpoints = map[string]string{
	"prepared":     "after a prepare",
	"voted":        "after the votes",
	"precommitted": "after a precommit",
	"decided":      "after the decision",
	"elected":      "after an election",
	"promised":     "after a promise",
}
