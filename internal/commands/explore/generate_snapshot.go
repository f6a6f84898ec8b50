package explore

import "fmt"

// fallBehind draws a trial in which a node misses so many writes that it needs a snapshot. It fails while it catches
// up, and then the leaders change, so that it may serve what it has installed.
func (c *cast) fallBehind() design {
	node := c.Node()
	away := c.outage(node)
	if c.has(isolate) {
		away = isolate + "(" + node + ")"
	}
	missed := c.withRequests(away, c.leader, 1, c.Between(150, 1000))
	missed.For += c.brief(1, 4)
	stages := []Stage{{Fault: away, For: c.electionTime()}, missed}
	for range c.Between(1, 3) {
		if c.has(slowSync) {
			fsync := c.brief(0.1, 1)
			stages = append(stages, Stage{Fault: fmt.Sprintf("%s(%s, %v)", slowSync, node, fsync), For: c.brief(0.1, 3)})
		} else {
			stages = append(stages, c.catchUp(node)...)
		}
		stages = append(stages, Stage{Fault: c.outage(node), For: c.brief(0.1, 0.5)})
	}
	for range 3 {
		stages = append(stages, c.depose(c.brief(1, 2)))
	}
	return design{cast: c, stages: stages, style: loadStyle{keys: manyKeys, busy: true}}
}
