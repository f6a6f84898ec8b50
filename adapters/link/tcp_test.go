package link

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"nines/chaos"
	"nines/internal/eventloop"
	"nines/testbed/support/property"
)

type onConnection struct {
	connection uint8
	number     int
}

func (m onConnection) Connection() uint8 { return m.connection }

type redundantPayload string

func (redundantPayload) RedundantOverTCP() {}

// tcpPair is the nodes a and b, 1 ms apart. Their retransmission timeout is 202 ms.
type tcpPair struct {
	*cluster
	t *testing.T
}

func (p tcpPair) send(payloads ...any) {
	for _, payload := range payloads {
		p.at["a"].Send("b", payload, 100)
	}
}

// sendUnder sends at the start of a fault, and waits until it is healed.
func (p tcpPair) sendUnder(fault chaos.LinkFault, length time.Duration, payloads ...any) {
	defer p.injectFault(p.t, "a", "b", fault)()
	p.send(payloads...)
	time.Sleep(length)
}

func TestTCP(t *testing.T) {
	cut := chaos.LinkFault{Cut: true}
	for _, c := range []struct {
		name, want string
		do         func(tcpPair)
	}{
		{"a probe repairs a single loss", "1 at 203ms", func(p tcpPair) { p.sendUnder(chaos.LinkFault{Loss: 1}, ms, 1) }},
		{"timeouts double", "1 at 1.617s", func(p tcpPair) { p.sendUnder(cut, time.Second, 1) }},
		{"a later packet reveals a loss and waits for it", "1 at 13ms, 2 at 13ms", func(p tcpPair) {
			p.sendUnder(cut, 10*ms, 1)
			p.send(2)
		}},
		{"a backoff blocks only its connection", "{1 3} at 1.001s, 1 at 1.617s, 2 at 1.619s", func(p tcpPair) {
			p.sendUnder(cut, time.Second, 1)
			p.send(2, onConnection{1, 3})
		}},
		{"a message in flight is retransmitted", "1 at 203ms", func(p tcpPair) {
			p.send(1)
			p.sendUnder(cut, 10*ms)
		}},
		{"a stalled connection is replaced", "2 at 6.005s", func(p tcpPair) {
			p.sendUnder(cut, 6*time.Second, 1)
			p.sendUnder(chaos.LinkFault{Delay: ms}, time.Second, 2)
		}},
		{"a lost SYN costs a second", "4 at 7.501s", func(p tcpPair) {
			p.sendUnder(cut, 6*time.Second, 1)
			p.sendUnder(cut, 500*ms, 2)
			p.send(3)
			time.Sleep(time.Second)
			p.send(4)
		}},
		{"a cut of the opposite direction has no effect", "1 at 1ms, 2 at 1.001s", func(p tcpPair) {
			p.injectFault(p.t, "b", "a", cut)
			p.send(1)
			time.Sleep(time.Second)
			p.send(2)
		}},
		{"lost acknowledgements block the sender", "1 at 1ms, 2 at 1.619s", func(p tcpPair) {
			defer p.injectFault(p.t, "b", "a", chaos.LinkFault{Loss: 1})()
			p.send(1)
			time.Sleep(time.Second)
			p.send(2)
		}},
		{"a slow transmission is no stall", "1 at 10.001s, 2 at 10.101s", func(p tcpPair) {
			p.injectFault(p.t, "a", "b", chaos.LinkFault{Rate: 1000})
			p.at["a"].Send("b", 1, 10_000)
			time.Sleep(9999 * ms)
			p.send(2)
		}},
		{"append loss is not repaired", "false at 1ms", func(p tcpPair) {
			p.sendUnder(chaos.LinkFault{Appends: true}, 10*ms, appendPayload(true), appendPayload(false))
		}},
		{"a reset ends a backoff", "2 at 1.501s", func(p tcpPair) {
			p.sendUnder(cut, time.Second, 1)
			p.sendUnder(chaos.LinkFault{Reset: true}, 500*ms)
			p.send(2)
		}},
		{"a restarted receiver gets nothing old", "2 at 1ms", func(p tcpPair) {
			p.sendUnder(cut, time.Second, 1)
			p.at["b"].Detach()
			p.attach(p.t, "b")
			p.send(2)
		}},
		{"a dead sender retransmits nothing", "", func(p tcpPair) {
			p.sendUnder(cut, time.Second, 1)
			p.at["a"].Detach()
		}},
		{"a redundant message does not help", "1 at 203ms, late at 1.011s", func(p tcpPair) {
			p.sendUnder(cut, 10*ms, 1)
			p.send(redundantPayload("early"))
			time.Sleep(time.Second)
			p.send(redundantPayload("late"))
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				profile := table(t, []time.Duration{0, 2 * ms}, []time.Duration{2 * ms, 0})
				p := tcpPair{newCluster(t, Config{Nodes: []string{"a", "b"}, Profile: profile, TCP: true}), t}
				c.do(p)
				synctest.Sleep(time.Minute)
				var all []string
				for _, a := range p.inbox["b"].got {
					all = append(all, fmt.Sprint(a.payload, " at ", a.at))
				}
				if got := strings.Join(all, ", "); got != c.want {
					t.Errorf("got %q, want %q", got, c.want)
				}
			})
		})
	}
}

// A tcpStep replaces the fault of one direction or sends a message, and then waits.
type tcpStep struct {
	from, size int
	connection uint8
	fault      chaos.LinkFault
	pause      time.Duration
}

func tcpSteps(longestPause time.Duration, faults ...chaos.LinkFault) *rapid.Generator[[]tcpStep] {
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) tcpStep {
		s := tcpStep{
			from:       rapid.IntRange(0, 1).Draw(t, "from"),
			size:       rapid.IntRange(1, 2000).Draw(t, "size"),
			connection: rapid.Uint8Max(1).Draw(t, "connection"),
			pause:      longestPause >> rapid.IntRange(0, 10).Draw(t, "pause"),
		}
		if rapid.IntRange(0, 3).Draw(t, "kind") == 0 {
			s.fault = rapid.SampledFrom(faults).Draw(t, "fault")
		}
		return s
	}), 50, 100)
}

// playTCP runs the steps on an event loop, heals all faults, and later sends once more on each connection. It returns the
// numbers of the messages by sender and connection, and all arrivals.
func playTCP(t *testing.T, steps []tcpStep, rtt time.Duration) (sent, got [2][2][]int, history []arrival) {
	synctest.Test(t, func(t *testing.T) {
		loop := eventloop.New(nil)
		names := []string{"a", "b"}
		c := newCluster(t, Config{Nodes: names, Profile: table(t, []time.Duration{0, rtt}, []time.Duration{rtt, 0}), TCP: true, Agenda: loop})
		for to, name := range names {
			c.at[name].Handle(func(from string, payload any) {
				m := payload.(onConnection)
				got[1-to][m.connection] = append(got[1-to][m.connection], m.number)
				history = append(history, arrival{loop.Elapsed(), from, m})
			})
		}
		send := func(s tcpStep) {
			numbers := &sent[s.from][s.connection]
			*numbers = append(*numbers, len(*numbers)+1)
			c.at[names[s.from]].Send(names[1-s.from], onConnection{s.connection, len(*numbers)}, s.size)
		}
		loop.Play(func() {
			nothing := func() (none chaos.LinkHarm) { return none }
			heal := []func() chaos.LinkHarm{nothing, nothing}
			for _, s := range steps {
				if s.fault == (chaos.LinkFault{}) {
					send(s)
				} else {
					heal[s.from]()
					heal[s.from] = c.injectFault(t, names[s.from], names[1-s.from], s.fault)
				}
				loop.Sleep(s.pause)
			}
			heal[0]()
			heal[1]()
			loop.Sleep(time.Minute)
			for i := range 4 {
				send(tcpStep{from: i / 2, connection: uint8(i % 2)})
			}
			loop.Sleep(time.Second)
		})
		if err := loop.Close(); err != nil {
			t.Error(err)
		}
	})
	return sent, got, history
}

var (
	packetFaults = []chaos.LinkFault{{Loss: 0.3}, {Loss: 0.7}, {Cut: true}, {Clog: true}, {Delay: 50 * ms, Jitter: 50 * ms}, {Rate: 100_000}, {Duplicate: 1}}
	roundTrips   = rapid.SampledFrom([]time.Duration{0, ms, 50 * ms})
)

func TestTCPLosesNothingInShortFaults(t *testing.T) {
	faults := append([]chaos.LinkFault{{Reorder: 0.5, Late: 50 * ms}}, packetFaults...)
	property.Check(t, func(r *rapid.T) {
		sent, got, _ := playTCP(t, tcpSteps(10*ms, faults...).Draw(r, "steps"), roundTrips.Draw(r, "rtt"))
		if !reflect.DeepEqual(got, sent) {
			r.Fatalf("got %v, want %v", got, sent)
		}
	})
}

func TestTCPRecoversInOrderAndRepeats(t *testing.T) {
	faults := append([]chaos.LinkFault{{Reset: true}, {Delay: 3 * time.Second}}, packetFaults...)
	property.Check(t, func(r *rapid.T) {
		steps, rtt := tcpSteps(4*time.Second, faults...).Draw(r, "steps"), roundTrips.Draw(r, "rtt")
		sent, got, history := playTCP(t, steps, rtt)
		for i := range 4 {
			numbers, last := got[i/2][i%2], len(sent[i/2][i%2])
			once := slices.Compact(slices.Sorted(slices.Values(numbers)))
			if !slices.Equal(numbers, once) || !slices.Contains(numbers, last) {
				r.Fatalf("got %v: want rising numbers up to %d", numbers, last)
			}
		}
		if _, _, again := playTCP(t, steps, rtt); !slices.Equal(again, history) {
			r.Fatalf("got %v, and then %v", history, again)
		}
	})
}
