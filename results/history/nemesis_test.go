package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/results/history/internal/edn"
	"nines/testbed/support/golden"
)

// withNemesis formats a history whose nemesis operations happen at the times 0, 1, 2 and so on.
func withNemesis(names string) string {
	text := sequential("read nil")
	for at, f := range strings.Fields(names) {
		text += strings.Repeat(fmt.Sprintf("{:type :info, :process :nemesis, :f :%s, :time %d}\n", f, at), 2)
	}
	return text
}

func TestNemesisPairing(t *testing.T) {
	for _, c := range []struct{ names, option, want string }{
		{"stop-db start-db stop-db start-db", "", "stop-db 0-1, stop-db 2-3"},
		{"start-node stop-node start-node", "", "stop-node 1-2"},
		{"db-stop db-start", "", "db-stop 0-1"},
		{"stop-etcd start-etcd stop-etcd", "", "stop-etcd 0-1, stop-etcd 2-"},
		{"start-storm stop-storm", "", "start-storm 0-1"},
		{"start-pd kill-pd start-pd stop-pd start-pd", "", "kill-pd 1-2, stop-pd 3-4"},
		{"stop-partition start-partition stop-partition", "", "start-partition 1-2"},
		{"partition-start partition-stop", "", "partition-start 0-1"},
		{"start-kill-node stop-kill-node", "", "start-kill-node 0-1"},
		{"stop start stop", "", "start 1-2"},
		{"stop start stop start", "", "stop 0-1, stop 2-3"},
		{"start-tserver stop-tserver start-tserver", "", "stop-tserver 1-2"},
		{"start-partition-ring stop-partition", "", "start-partition-ring 0-1"},
		{"start-partition kill stop-partition pause start resume", "", "start-partition 0-2, kill 1-4, pause 3-5"},
		{"start heal", "", "start 0-1"},
		{"kill-primary start kill-all start", "", "kill-primary 0-1, kill-all 2-3"},
		{"kill-node start stop start-node", "", "kill-node 0-3, start 1-2"},
		{"pause-kv resume-kv crash restart", "", "pause-kv 0-1, crash 2-3"},
		{"partition-ring stop-partition isolate-leader heal", "", "partition-ring 0-1, isolate-leader 2-3"},
		{"stop start stop", "stop=start", "stop 0-1, stop 2-"},
		{"start-db stop-db", ":start-db=:stop-db", "start-db 0-1"},
		{"bump strobe reset kill start", "bump=reset, strobe=reset", "bump 0-2, strobe 1-2, kill 3-4"},
		{"kill start", "none", ""},
	} {
		var got []string
		for _, f := range mustParse(t, withNemesis(c.names), Options{Nemesis: c.option}).Faults {
			text := fmt.Sprintf("%s %d-", strings.TrimPrefix(f.Fault, "nemesis "), f.Start)
			if f.End != bench.Never {
				text += fmt.Sprint(int64(f.End))
			}
			got = append(got, text)
		}
		if got := strings.Join(got, ", "); got != c.want {
			t.Errorf("%s with %q: %s; want %s", c.names, c.option, got, c.want)
		}
	}
}

func TestNemesisOptionErrors(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct{ text, option, name string }{
		{withNemesis("stop start"), "stop", "no end"},
		{withNemesis("stop start"), "stop=stop", "the same twice"},
		{withNemesis("stop start"), "stop=strat", "a typo"},
		{withNemesis(""), "stop=start", "no nemesis"},
		{head + "1,n1,read,1,,,ok,0,1,2", "stop=start", "CSV"},
	} {
		_, err := parseString(c.text, Options{Nemesis: c.option})
		messages.Error(t, c.name, err)
	}
}

// FuzzNemesis checks that any names and any option give an error, or faults that end after they start.
func FuzzNemesis(f *testing.F) {
	f.Add("stop-db start-db kill - _ start-all", "")
	f.Add("a b a", "a=b,b=a")
	f.Fuzz(func(t *testing.T, names, option string) {
		var n nemesis
		for at, name := range strings.Fields(names) {
			n.add(name, &edn.Value{}, time.Duration(at))
		}
		faults, _ := n.intervals(newBuilder("h", Options{Nemesis: option}))
		for _, fault := range faults {
			if fault.End < fault.Start {
				t.Errorf("%+v", fault)
			}
		}
	})
}
