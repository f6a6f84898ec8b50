package verdict

import (
	"fmt"

	"nines/bench"
	"nines/internal/humanize"
)

// In the workload messages, a write is a publish, and a read is a probe of delivery. Downtime, and the
// attribution of losses to faults, therefore need no code of their own.

// The anomalies of a broker.
const (
	AnomalyLostMessage       = "lost message"
	AnomalyUnexpectedMessage = "unexpected message"
)

func (t *trial) messageCheckers() []checker {
	of := func(name string, check func(*Check)) func(registers) Check {
		return func(registers) Check {
			c := Check{Name: name, Verdict: VerdictOK}
			if err := t.messages.Unreadable; err != nil {
				c.Verdict, c.Why = VerdictUnknown, "the history could not be read: "+err.Error()
			} else {
				check(&c)
			}
			return c
		}
	}
	damage := ""
	if u := t.messages.Unexpected; len(u) > 0 {
		damage = t.integrityWaiver(&u[0])
	}
	return []checker{{"durable", of("durable", t.checkNoMessageLost), t.lossWaiver()}, {"integrity", of("integrity", t.checkNoMessageInvented), damage}}
}

func (t *trial) checkNoMessageLost(c *Check) {
	h := t.messages
	lacking := fmt.Sprintf("%d of %s", len(h.Missing), humanize.Count(h.Confirmed, "confirmed message"))
	switch why := h.NotDrained; {
	case h.Confirmed == 0:
		c.Verdict, c.Why = VerdictNA, "no message was confirmed, so none could be lost"
	case len(h.Missing) == 0:
		c.Why = "all " + humanize.Count(h.Confirmed, "confirmed message") + " were delivered"
	case why != "":
		c.Verdict, c.Why = VerdictUnknown, lacking+" had not been delivered, but "+why
	default:
		first := h.Missing[0]
		c.Verdict, c.Anomaly, c.Lost = VerdictIllegal, AnomalyLostMessage, len(h.Missing)
		c.Why = fmt.Sprintf("%s never arrived, although the broker was delivering new ones at the end; the first is %016x, which %s confirmed at %s s",
			lacking, first.Arg, t.NodeName(first.Node), bench.Seconds(first.Done))
		t.addMessageWitness(c, first, fmt.Sprintf("publish %016x, which was confirmed and never delivered", first.Arg))
		if f := h.FirstCause(); f != nil {
			c.Fault = t.faultDetail(f)
		}
	}
}

func (t *trial) checkNoMessageInvented(c *Check) {
	switch h := t.messages; {
	case len(h.Unexpected) > 0 && t.Facts.Messages == nil:
		c.Verdict, c.Why = VerdictUnknown, "the history ends early, and may lack the publishes of some delivered messages"
	case len(h.Unexpected) > 0:
		first := h.Unexpected[0]
		what := fmt.Sprintf("%016x, which had been rejected or never published", first.Result)
		if first.Result == bench.CorruptValue {
			what = "a message with damaged content"
		}
		c.Verdict, c.Anomaly = VerdictIllegal, AnomalyUnexpectedMessage
		c.Why = fmt.Sprintf("at %s s, %s delivered %s (%s in total)", bench.Seconds(first.Done), t.NodeName(first.Node), what, humanize.Count(len(h.Unexpected), AnomalyUnexpectedMessage))
		t.addMessageWitness(c, first, "receive "+what)
	case h.Delivered == 0:
		c.Verdict, c.Why = VerdictNA, "no message was delivered, so there was nothing to check"
	default:
		c.Why = "all " + humanize.Count(h.Delivered, "delivered message") + " had been published"
	}
}

func (t *trial) addMessageWitness(c *Check, s bench.Sample, what string) {
	shown := *t
	shown.Samples = []bench.Sample{s}
	c.Witness = []Witness{shown.witness(0)}
	c.Witness[0].What = what
	shown.addContext(c, []int{0})
}
