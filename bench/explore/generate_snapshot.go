package explore

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"nines/bench"
	"nines/bench/scenario"
	"nines/chaos"
)

// A snapshotRecipe is what it takes to make a server send a snapshot within a short trial.
type snapshotRecipe struct {
	configs []string      // alternative configurations; a node falls behind under the last
	drops   time.Duration // how long a leader may keep sending to a silent node, if that can outlast an election
	kept    int           // how many writes a node can miss and still catch up from the log
	// fsyncs is the period in which a node installs the snapshot, as numbers of fsyncs since its return.
	fsyncs [2]float64
}

var redisSnapshots = snapshotRecipe{
	configs: []string{"repl-backlog-size 16kb", "repl-backlog-size 16kb\nrepl-timeout 2\nrepl-ping-replica-period 1"},
	drops:   4 * time.Second, kept: 500, fsyncs: [2]float64{0.5, 1},
}

var snapshotRecipes = map[string]snapshotRecipe{
	// etcd keeps 5,000 entries behind a snapshot, and may have sent the node 512 further messages.
	"etcd": {configs: []string{"snapshot-count: 10", "snapshot-count: 100"}, kept: 5600, fsyncs: [2]float64{4, 9}},
	// ZooKeeper keeps 500 proposals in memory, and the negative factor stops it from reading older ones from its log.
	"zookeeper": {configs: []string{"snapCount=10", "snapCount=100", "snapshotSizeFactor=-1"}, kept: 600, fsyncs: [2]float64{3.6, 4.3}},

	"redis": redisSnapshots, "redis-cluster": redisSnapshots,
	"valkey": redisSnapshots, "valkey-cluster": redisSnapshots,
}

// fallBehind draws a trial in which a node misses so many writes that it needs a snapshot. It fails while it installs
// that, and then the leaders change, so that it may serve what it has installed.
func (c *cast) fallBehind(p *Plan) {
	recipe := snapshotRecipe{fsyncs: [2]float64{0.5, 4}}
	if len(c.snapshots) > 0 {
		recipe = snapshotRecipes[c.options.System.Name]
	}
	node := c.Node()
	requests := recipe.kept*5/4 + c.Between(150, 1000) // a fifth of them are reads
	noticed := max(c.electionTime(), recipe.drops)
	stages := []Stage{{Fault: c.absence(node), For: noticed + timeToSend(requests) + c.brief(0.5, 2)}}
	stages = append(stages, c.failWhileInstalling(node, recipe)...)
	for range 2 {
		stages = append(stages, c.depose(c.brief(1, 2)))
	}
	f := sequenceOf(c.brief(0.5, 3), stages)
	c.assemble(p, f, design{cast: c, style: loadStyle{keys: manyKeys, busy: true, burst: !c.canRequest()}})
	if c.canRequest() { // in a step of its own, because the node would be back for a moment between two stages
		text := fmt.Sprintf("%s(%s, %d)", bench.KindRequests, c.leader, requests)
		c.add(p, Fault{At: f.At + noticed, For: timeToSend(requests), Parts: []string{text}})
	}
	for _, set := range c.frequentSnapshots() {
		p.Optional = slices.DeleteFunc(p.Optional, func(drawn scenario.Set) bool { return drawn.Path == set.Path })
		p.Optional = append(p.Optional, set)
	}
}

// absence returns a fault after which a node is back at once, so that the next stage can be timed. After a partition,
// TCP may back off for many seconds, and a restart may last until the node has caught up.
func (c *cast) absence(node string) string {
	kind := isolate
	if c.traits.Server && !c.traits.Scripted {
		kind = "pause"
	}
	if !c.has(kind) {
		return c.outage(node)
	}
	return kind + "(" + node + ")"
}

// failWhileInstalling slows a node that has returned, and then ends its process if the search may do that. It tries several
// times if a restart is quick, because a node that failed too early still needs the snapshot.
func (c *cast) failWhileInstalling(node string, recipe snapshotRecipe) (stages []Stage) {
	abrupt := slices.DeleteFunc([]string{"kill", "crash"}, func(kind string) bool { return !c.has(kind) })
	if len(abrupt) == 0 {
		abrupt = c.kinds
	}
	attempts := 3
	fsync := c.brief(0.3, 1)
	if c.traits.Server && !c.traits.Scripted {
		attempts = 1
		fsync = min(max(c.Unit/4, time.Second), 2500*time.Millisecond) // longer than it takes to reconnect
	}
	for range attempts {
		if c.has(slowSync) {
			fsyncs := recipe.fsyncs[0] + c.Float64()*(recipe.fsyncs[1]-recipe.fsyncs[0])
			length := chaos.RoundDuration(time.Duration(fsyncs * float64(fsync)))
			stages = append(stages, Stage{Fault: fmt.Sprintf("%s(%s, %v)", slowSync, node, fsync), For: length})
		} else {
			stages = append(stages, c.catchUp(node)...)
		}
		stages = append(stages, Stage{Fault: c.Pick(abrupt...) + "(" + node + ")", For: c.brief(0.1, 0.5)})
	}
	return stages
}

// frequentSnapshots returns the settings with which a system keeps less of its log than the node misses.
func (c *cast) frequentSnapshots() []scenario.Set {
	if n := len(c.snapshots); n > 0 {
		return c.snapshots[n-1:]
	}
	if c.traits.Server || c.traits.Service {
		return nil
	}
	every := c.Between(10, 60)
	return []scenario.Set{
		{Path: "batch.snapshot_every", Value: strconv.Itoa(every)},
		{Path: "batch.trailing", Value: strconv.Itoa(c.Between(1, every))},
	}
}
