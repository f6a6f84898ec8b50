package replica

// A Meter takes the work that a node does besides its messages and requests, so that a model of CPU time can charge it.
// It never blocks, and never calls back into the node. A nil Meter ignores the work.
type Meter func(commands, dependencies int)

// Commands reports that the node has applied so many commands or records of its log. [Node.Apply] does so itself.
func (m Meter) Commands(count int) {
	if m != nil && count > 0 {
		m(count, 0)
	}
}

// Dependencies reports work that orders conflicting commands: one for each lookup or update in an index of
// dependencies, and for each lock that the node takes.
func (m Meter) Dependencies(count int) {
	if m != nil && count > 0 {
		m(0, count)
	}
}
