package bench

import "time"

// cancelCheck limits each wait of the generator, so that it notices a canceled context even if the next
// operation is due much later.
const cancelCheck = 50 * time.Millisecond

// A generator sends the operations of all open streams in order of due time. It never waits for the
// system, and sends overdue operations immediately.
//
// Waking a worker's goroutine also wakes a thread, which costs a third as much CPU time as the timer. So
// the goroutine that the timer woke performs the operation itself. It first leaves the generator to a
// goroutine of run.timers, which sleeps until the next operation is due, however long this one takes.
type generator struct {
	run     *run
	pacer   Pacer
	planner waitPlanner   // the pacer if it implements waitPlanner; if nil, workers perform all operations
	until   time.Duration // the end of the current wait
	resume  func()        // continues the generator after the current wait, in a goroutine of run.timers
}

// A waitPlanner is a real-time [Pacer] that tells the length of a wait in advance, so that another
// goroutine can do the sleeping.
type waitPlanner interface {
	// Plan begins a wait and returns its length. The next call is Wait with the same argument, possibly
	// from another goroutine and after sleeping for that long.
	Plan(until time.Duration) time.Duration
}

// generate starts the generator, which sends the operations of all open-loop streams.
func (r *run) generate(pacer Pacer) {
	g := &generator{run: r, pacer: pacer}
	g.planner, _ = pacer.(waitPlanner)
	g.resume = func() { g.sendAll(true).performHere() }
	r.workers.Add(1) // the generator counts as a worker until it closes the streams, in whichever goroutine
	r.start(func() { g.sendAll(false).performHere() })
}

// sendAll sends operations until the streams end or another goroutine takes over. The caller must
// perform the operation of the returned worker, if there is one.
func (g *generator) sendAll(resumed bool) (kept *worker) {
	r, handedOver := g.run, false
	defer func() {
		if !handedOver {
			g.closeStreams()
		}
	}()
	defer r.recovered("the generator")
	now := g.begin(resumed)
	for s := r.earliest(); s != nil && !r.stopped(); s = r.earliest() {
		if s.next > now {
			g.until = min(s.next, now+cancelCheck)
			if handedOver = kept != nil && r.timers.AfterFunc(g.planner.Plan(g.until), g.resume); handedOver {
				break
			}
		}
		kept.start()
		kept = nil
		switch {
		case s.next > now:
			now = g.pacer.Wait(g.until)
		case s.cfg.Skip != nil && s.cfg.Skip():
			s.advance()
		case s.cfg.Source.Next(&s.op):
			if w := s.assign(s.next, now); g.planner != nil {
				kept = w
			} else {
				w.start()
			}
			s.advance()
		default:
			s.ended = true
		}
	}
	return kept
}

// begin completes the wait that another goroutine planned, or else reads the first arrivals. It returns
// the current time.
func (g *generator) begin(resumed bool) time.Duration {
	if resumed {
		return g.pacer.Wait(g.until)
	}
	for _, s := range g.run.open {
		s.advance()
	}
	return g.run.now()
}

func (g *generator) closeStreams() {
	for _, s := range g.run.open {
		s.close()
	}
	g.run.workers.Done()
}
