package calvin

// A claim is a transaction's need for the lock of a key.
type claim struct {
	key       uint64
	exclusive bool
}

// A lockTable grants each lock strictly in the order of the requests. All shards request in the global order, so there
// are no deadlocks.
type lockTable struct {
	byKey map[uint64]lock
	ready []*task // those that have just got their last lock
}

type lock struct {
	holders   int
	exclusive bool
	queue     []waiter
}

type waiter struct {
	task      *task
	exclusive bool
}

func (l *lock) admits(exclusive bool) bool { return l.holders == 0 || !l.exclusive && !exclusive }

func (l *lock) grant(exclusive bool) {
	l.holders++
	l.exclusive = exclusive
}

func (lt *lockTable) request(t *task) {
	for _, c := range t.claims {
		l := lt.byKey[c.key]
		if len(l.queue) == 0 && l.admits(c.exclusive) {
			l.grant(c.exclusive)
		} else {
			l.queue = append(l.queue, waiter{t, c.exclusive})
			t.missingLocks++
		}
		lt.byKey[c.key] = l
	}
	if t.missingLocks == 0 {
		lt.ready = append(lt.ready, t)
	}
}

func (lt *lockTable) release(t *task) {
	for _, c := range t.claims {
		l := lt.byKey[c.key]
		l.holders--
		for len(l.queue) > 0 && l.admits(l.queue[0].exclusive) {
			next := l.queue[0]
			l.queue = l.queue[1:]
			l.grant(next.exclusive)
			next.task.missingLocks--
			if next.task.missingLocks == 0 {
				lt.ready = append(lt.ready, next.task)
			}
		}
		if l.holders == 0 {
			delete(lt.byKey, c.key)
		} else {
			lt.byKey[c.key] = l
		}
	}
}
