package txn

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
)

// filled returns the preload transaction, which gives each account a balance of 100.
func filled(n int) do {
	d := do{sent: -10, done: -9, session: 99}
	for k := range n {
		d.micros = append(d.micros, micro{kind: bench.Write, key: uint64(k), arg: 100})
	}
	return d
}

// banking builds a history whose first transaction is the preload and whose last is the final read.
func banking(dos ...do) testHistory {
	st := historyOf(dos...)
	st.samples[0].Class = bench.Preload
	st.samples[len(st.samples)-1].Class = bench.Final
	return st
}

func TestBank(t *testing.T) {
	messages := golden.Open(t)
	unknown := func(micros ...micro) do { return do{0, 9, 9, bench.Unknown, micros} }
	for _, c := range []struct {
		name   string
		st     testHistory
		want   Verdict
		values string
	}{
		{"nothing but the last read", banking(filled(2), at(90, 91, 1, read(0, 100), read(1, 100))), OK, "1 2"},
		{"a transfer", banking(filled(2), at(0, 9, 1, add(0, -10, 100), add(1, 10, 100)), at(90, 91, 1, read(0, 90), read(1, 110))), OK, "1"},
		{"half a transfer", banking(filled(2), at(0, 9, 1, add(0, -10, 100), add(1, 10, 100)), at(90, 91, 1, read(0, 90), read(1, 100))), Illegal,
			"T2 190 10 200 T1 0 1"},
		{"a read of half a transfer", banking(filled(2), at(0, 9, 1, add(0, -10, 100), add(1, 10, 100)), at(0, 9, 2, read(0, 100), read(1, 110)),
			at(90, 91, 1, read(0, 90), read(1, 110))), Illegal, "210 10"},
		{"a lost update", banking(filled(2), at(0, 9, 1, add(0, -10, 100), add(1, 10, 100)), at(0, 9, 2, add(0, -10, 100), add(1, 10, 100)),
			at(90, 91, 1, read(0, 90), read(1, 110))), Illegal, "0 T1 T2 100"},
		{"an acknowledged transfer that is gone", banking(filled(2), at(0, 9, 1, add(0, -10, 100), add(1, 10, 100)),
			at(90, 91, 1, read(0, 100), read(1, 100))), Illegal, ""},
		{"an unanswered transfer that happened", banking(filled(2), unknown(add(0, -10, 0), add(1, 10, 0)), at(90, 91, 1, read(0, 90), read(1, 110))), OK, ""},
		{"one that did not", banking(filled(2), unknown(add(0, -10, 0), add(1, 10, 0)), at(90, 91, 1, read(0, 100), read(1, 100))), OK, ""},
		{"overdrawn", banking(filled(2), at(0, 9, 1, add(0, -110, 100), add(1, 110, 100)), at(90, 91, 1, read(0, 0), read(1, 200))), Illegal, "0 -10"},
		{"read back in parts", banking(filled(2), at(80, 81, 1, read(1, 100)), at(90, 91, 1, read(0, 100))), Unknown, "1"},
		{"not filled", banking(filled(1), at(90, 91, 1, read(0, 100), read(1, 100))), Unknown, "1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := Bank(c.st.samples, c.st.records, Accounts{2, 200}, Options{})
			if got.Verdict != c.want {
				t.Errorf("%s: %s, want %s", got.Verdict, got.Why, c.want)
			}
			golden.Check(t, messages, c.name, got.Why, c.values)
		})
	}
	parts := banking(filled(2), at(0, 9, 1, add(0, -10, 100), add(1, 10, 100)), at(80, 81, 1, read(1, 100)), at(90, 91, 1, read(0, 90)))
	parts.samples[2].Class = bench.Final
	got := Bank(parts.samples, parts.records, Accounts{2, 200}, Options{})
	if got.Verdict != Illegal {
		t.Errorf("in parts: %s: %s", got.Verdict, got.Why)
	}
	golden.Check(t, messages, "half a transfer, read back in parts", got.Why, "190")
}

// A correct bank is never rejected, and every observed corruption is found.
func TestBankProperty(t *testing.T) {
	caught := 0
	rounds := testenv.Seeds(300, 3000)
	for seed := range testenv.ConsecutiveSeeds(rounds) {
		r := rand.New(rand.NewPCG(seed, 5))
		st := randomBank(r)
		if got := Bank(st.samples, st.records, Accounts{4, 400}, Options{}); got.Verdict != OK {
			t.Fatalf("seed %d: %s: %s\n%v", seed, got.Verdict, got.Why, st)
		}
		last := st.records[len(st.records)-1].Reply.Found
		k := r.IntN(4)
		last[k].Value++
		if got := Bank(st.samples, st.records, Accounts{4, 400}, Options{}); got.Verdict != Illegal || got.Anomalies[0].Name != WrongTotal {
			t.Fatalf("seed %d: a wrong end is %s: %s", seed, got.Verdict, got.Why)
		}
		last[k].Value--
		rec := &st.records[1+r.IntN(len(st.records)-2)]
		if rec.Reply == nil || rec.Txn.Micros[0].Kind != bench.Add {
			continue
		}
		rec.Reply.Found[0].Value += 1000
		if got := Bank(st.samples, st.records, Accounts{4, 400}, Options{}); got.Verdict == Illegal {
			caught++
		}
	}
	if caught < rounds/5 {
		t.Errorf("only %d of %d impossible balances were found", caught, rounds)
	}
}

func randomBank(r *rand.Rand) testHistory {
	balance := []int64{100, 100, 100, 100}
	dos := []do{filled(4)}
	for i := range r.IntN(12) + 1 {
		d := do{sent: 10 * i, done: 10*i + 15, session: uint64(i)}
		if r.IntN(4) == 0 {
			for k, v := range balance {
				d.micros = append(d.micros, read(uint64(k), uint64(v)))
			}
			dos = append(dos, d)
			continue
		}
		a, by := r.IntN(4), int64(1+r.IntN(60))
		b := (a + 1 + r.IntN(3)) % 4
		d.micros = []micro{add(uint64(a), -by, balance[a]), add(uint64(b), by, balance[b])}
		happens := balance[a] >= by
		switch {
		case r.IntN(5) == 0:
			d.outcome = bench.Unknown
			happens = happens && r.IntN(2) == 0
		case !happens:
			d.outcome = bench.Rejected
		}
		if happens {
			balance[a] -= by
			balance[b] += by
		}
		dos = append(dos, d)
	}
	end := do{sent: 1000, done: 1001, session: 1000}
	for k, v := range balance {
		end.micros = append(end.micros, read(uint64(k), uint64(v)))
	}
	return banking(append(dos, end)...)
}

// If part of a transfer is missing, the explanation blames the right transfer. It mentions only that
// transfer, the snapshot and the earlier balances.
func TestPartialTransfer(t *testing.T) {
	const accounts = 6
	rounds := testenv.Seeds(200, 2000)
	named := 0
	for seed := range testenv.ConsecutiveSeeds(rounds) {
		r := rand.New(rand.NewPCG(seed, 7))
		balance := make([]int64, accounts)
		everything := func() (all []micro) {
			for k, v := range balance {
				all = append(all, read(uint64(k), uint64(v)))
			}
			return all
		}
		for k := range balance {
			balance[k] = 100
		}
		dos := []do{filled(accounts)}
		broken := 1 + r.IntN(20)
		for i := 1; i <= 25; i++ {
			d := do{sent: 10 * i, done: 10*i + 15, session: uint64(i)}
			if i != broken && r.IntN(4) == 0 {
				d.micros = everything()
				dos = append(dos, d)
				continue
			}
			from, by := r.IntN(accounts), int64(1+r.IntN(5))
			to := (from + 1 + r.IntN(accounts-1)) % accounts
			d.micros = []micro{add(uint64(from), -by, balance[from]), add(uint64(to), by, balance[to])}
			if i == broken {
				d.outcome = []bench.Outcome{bench.OK, bench.Rejected, bench.Unknown}[r.IntN(3)]
			} else {
				balance[from] -= by
			}
			balance[to] += by
			dos = append(dos, d)
		}
		st := banking(append(dos, do{sent: 900, done: 901, session: 90, micros: everything()})...)
		got := Bank(st.samples, st.records, Accounts{accounts, 100 * accounts}, Options{})
		if got.Verdict != Illegal || got.Anomalies[0].Name != WrongTotal {
			t.Fatalf("seed %d: %s: %s", seed, got.Verdict, got.Why)
		}
		p := got.Anomalies[0].Picture
		if len(p.Edges) == 0 {
			continue // the transfer could not be identified
		}
		named++
		if who := p.Nodes[p.Edges[0].From].Index; who != broken || len(p.Nodes) > 4 || len(p.Edges) != 2 || p.Edges[0].From != p.Edges[1].To {
			t.Fatalf("seed %d: %d is blamed for %d: %s\n%+v", seed, who, broken, got.Why, p)
		}
	}
	if named < rounds*3/4 {
		t.Errorf("of %d broken transfers only %d were named", rounds, named)
	}
}

// If there are too many possible orders, the check quickly gives up identifying the broken transfer.
func TestPartialTransferBudget(t *testing.T) {
	const accounts = 50
	r, balance, dos := rand.New(rand.NewPCG(1, 7)), [accounts]int64{}, []do{filled(accounts)}
	for i := range 20 * accounts {
		from, by := r.IntN(accounts), int64(1+r.IntN(5))
		to := (from + 1 + r.IntN(accounts-1)) % accounts
		d := at(i, i+15, uint64(i), add(uint64(from), -by, 100+balance[from]), add(uint64(to), by, 100+balance[to]))
		if r.IntN(10) < 3 {
			d.outcome = bench.Unknown
		}
		if d.outcome != bench.Unknown || r.IntN(2) == 0 {
			balance[from] -= by
			balance[to] += by
		}
		dos = append(dos, d)
	}
	balance[accounts-1] += 1000 // no transfer explains this
	last := at(90_000, 90_001, 1)
	for k, v := range balance {
		last.micros = append(last.micros, read(uint64(k), uint64(100+v)))
	}
	st, done := banking(append(dos, last)...), make(chan Result, 1)
	go func() { done <- Bank(st.samples, st.records, Accounts{accounts, 100 * accounts}, Options{}) }()
	select {
	case got := <-done:
		if got.Verdict != Illegal || len(got.Anomalies[0].Picture.Edges) > 0 {
			t.Errorf("%s: %s", got.Verdict, got.Why)
		}
	case <-time.After(30 * time.Second):
		t.Error("it is still looked for")
	}
}

func TestSettled(t *testing.T) {
	nodes := []string{"n1", "n2"}
	for _, c := range []struct {
		name string
		of   map[string]bench.Status
		want Verdict
	}{
		{"settled", map[string]bench.Status{"n1": {Up: true}, "n2": {Up: true}}, OK},
		{"a lock", map[string]bench.Status{"n1": {Up: true}, "n2": {Up: true, Locks: 1}}, Illegal},
		{"in doubt", map[string]bench.Status{"n1": {Up: true, InDoubt: 1}, "n2": {}}, Illegal},
		{"down", map[string]bench.Status{"n1": {Up: true}}, Unknown},
	} {
		if got := Settled(nodes, func(n string) bench.Status { return c.of[n] }); got.Verdict != c.want {
			t.Errorf("%s: %s: %s", c.name, got.Verdict, got.Why)
		}
	}
	if got := Settled(nil, nil); got.Verdict != Unknown {
		t.Errorf("nobody: %s", got.Verdict)
	}
}

func TestOneFate(t *testing.T) {
	messages := golden.Open(t)
	doubt := func(node string, txn uint64, detail string) bench.Event {
		return bench.Event{At: time.Second, Node: node, Kind: bench.EventInDoubt, Txn: txn, Detail: detail}
	}
	attempt := func(n uint64, at time.Duration, e bench.Event) bench.Event {
		e.Term, e.At = n, at
		return e
	}
	st := historyOf(at(0, 9, 1, app(1, 7)), do{0, 9, 2, bench.Rejected, []micro{app(1, 8)}}, do{0, 9, 3, bench.Unknown, []micro{app(1, 9)}})
	for _, c := range []struct {
		name   string
		events []bench.Event
		want   Verdict
		values string
	}{
		{"no events", nil, OK, "0"},
		{"agreement", []bench.Event{doubt("n1", 100, "committed"), doubt("n2", 101, "aborted"), doubt("n2", 102, "aborted"), doubt("n1", 0, "aborted")}, OK, "3"},
		{"two outcomes", []bench.Event{doubt("n1", 102, "committed"), doubt("n2", 102, "aborted")}, Illegal, "102 n1 n2"},
		{"acknowledged but aborted", []bench.Event{doubt("n2", 100, "aborted")}, Illegal, "n2"},
		{"rejected but committed", []bench.Event{doubt("n2", 101, "committed")}, Illegal, "n2"},
		{"committed in a later attempt", []bench.Event{attempt(1, 1, doubt("n2", 100, "aborted")), attempt(2, 2, doubt("n1", 100, "committed"))}, OK, "1"},
		{"the last attempt aborted", []bench.Event{attempt(1, time.Second, doubt("n2", 100, "aborted"))}, Illegal, "n2"},
		{"two outcomes of one attempt", []bench.Event{attempt(2, 1, doubt("n2", 102, "aborted")), attempt(2, 2, doubt("n1", 102, "committed"))}, Illegal, "n1 n2"},
	} {
		got := OneFate(st.samples, c.events, Options{})
		if got.Verdict != c.want {
			t.Errorf("%s: %s, want %s", got.Verdict, got.Why, c.want)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
		if c.want != Illegal {
			continue
		}
		nodes := got.Anomalies[0].Picture.Nodes
		for without := range len(nodes) + 1 { // the contradiction appears only if no node is left out
			var samples []bench.Sample
			var events []bench.Event
			for i, n := range nodes {
				switch {
				case i == without:
				case n.Index < 0:
					events = append(events, c.events[slices.IndexFunc(c.events, func(e bench.Event) bool { return e.Node == n.Who && e.Detail == n.Fate })])
				default:
					samples = append(samples, st.samples[n.Index])
				}
			}
			if got := OneFate(samples, events, Options{}); (got.Verdict == Illegal) != (without == len(nodes)) {
				t.Errorf("%s: without node %d of %+v: %s", c.name, without, nodes, got.Verdict)
			}
		}
	}
}

// Registers converts transactions' effects on a register into plain operations.
func TestRegisters(t *testing.T) {
	st := historyOf(
		at(0, 9, 1, read(1, 0), write(1, 7), write(1, 8), read(2, 5)),
		do{0, 9, 2, bench.Unknown, []micro{read(1, 0), write(1, 9)}},
		at(0, 9, 3, app(3, 1)),
	)
	st.samples = append(st.samples, bench.Sample{Kind: bench.Read, Key: 1, Result: 8, Outcome: bench.OK}, bench.Sample{Kind: bench.Read, Key: 3, Outcome: bench.OK})
	ops, from, err := Registers(st.samples, st.records)
	if err != nil || len(ops) != 4 || len(from) != 4 {
		t.Fatalf("%+v %v %v", ops, from, err)
	}
	if s := ops[0]; s.Kind != bench.Read || s.Result != 8 || from[0] != 3 {
		t.Errorf("a plain one: %+v", s)
	}
	if s := ops[1]; s.Kind != bench.CAS || s.Key != 1 || s.Expect != 0 || s.Result != 0 || s.Arg != 8 {
		t.Errorf("read and write: %+v", s)
	}
	if s := ops[2]; s.Kind != bench.Read || s.Key != 2 || s.Result != 5 {
		t.Errorf("read: %+v", s)
	}
	if s := ops[3]; s.Kind != bench.Write || s.Key != 1 || s.Arg != 9 || s.Outcome != bench.Unknown {
		t.Errorf("unanswered: %+v", s)
	}
	if _, _, err := Registers(st.samples, nil); err == nil {
		t.Error("no error without records")
	}
}

func TestDurable(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name   string
		st     testHistory
		want   Verdict
		values string
	}{
		{"kept", historyOf(at(0, 9, 1, app(1, 7), app(1, 8)), at(20, 21, 2, list(1, 7, 8))), OK, "2 1"},
		{"lost", historyOf(at(0, 9, 1, app(1, 7), app(1, 8)), at(20, 21, 2, list(1, 7))), Illegal,
			"1 T1 8 T2 7"},
		{"unanswered", historyOf(do{0, 9, 1, bench.Unknown, []micro{app(1, 7)}}, at(20, 21, 2, list(1))), OK, "0"},
		{"acknowledged after the read was sent", historyOf(at(0, 20, 1, app(1, 7)), at(20, 21, 2, list(1))), OK, ""},
		{"not read", historyOf(at(0, 9, 1, app(1, 7)), at(20, 21, 2, list(2))), Unknown, "1"},
	} {
		st := c.st
		st.samples[len(st.samples)-1].Class = bench.Final
		got := Durable(st.samples, st.records, Options{})
		if got.Verdict != c.want {
			t.Errorf("%s: %s: %s, want %s", c.name, got.Verdict, got.Why, c.want)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}
