package project

import (
	"testing"
)

// Two systems are ranked only if one has more downtime in every case that the episodes allow. A failover
// that is one second slower does not decide it if one fault in a hundred may cost ten minutes.
func TestLonger(t *testing.T) {
	e := yearly("kill(leader)", 4)
	e.Repair = Constant(600)
	of := func(name string, outage float64, until int) *Projection {
		return year(t, System{Name: name, Episodes: append(repeat(200-until, [2]float64{600, outage}), repeat(until, [2]float64{600, 600})...)}, e)
	}
	fast, slow, stuck := of("fast", 1, 0), of("slow", 2, 0), of("stuck", 1, 60)
	if i, ok := Longer(fast, slow); ok || !i.Contains(4) {
		t.Errorf("fast and slow are ordered: %+v", i)
	}
	if i, ok := Longer(fast, stuck); !ok || !i.Contains(4*0.3*600) {
		t.Errorf("fast and stuck are not ordered: %+v", i)
	}
	if i, ok := Longer(stuck, fast); !ok || !(i.Hi < 0) {
		t.Errorf("the other way round: %+v", i)
	}
	if _, ok := Longer(fast, &Projection{}); ok {
		t.Error("ordered by nothing in common")
	}
}

// A class measured for only one system may cost the other more. That holds too if its fault could not
// be injected.
func TestLongerByOneClass(t *testing.T) {
	kill, cut := yearly("kill(leader)", 4), yearly("isolate(leader)", 4)
	kill.Repair, cut.Repair = Constant(600), Constant(600)
	episodes := func(fault string, outage float64) []Episode {
		all := repeat(200, [2]float64{600, outage})
		for i := range all {
			all[i].Fault = fault
		}
		return all
	}
	quick := year(t, System{Name: "quick", Episodes: episodes("kill(leader)", 1)}, kill, cut)
	slow := append(episodes("kill(leader)", 300), episodes("isolate(leader)", 1)...)
	if _, ok := Longer(quick, year(t, System{Name: "slow", Episodes: slow}, kill, cut)); ok {
		t.Error("ordered, though nobody cut the first one off")
	}
	spared := System{Name: "spared", Episodes: episodes("kill(leader)", 100), NA: []string{"isolate(leader)"}}
	both := append(episodes("kill(leader)", 1), episodes("isolate(leader)", 500)...)
	if i, ok := Longer(year(t, spared, kill, cut), year(t, System{Name: "both", Episodes: both}, kill, cut)); ok {
		t.Errorf("ordered, though the first one could not be isolated: %+v", i)
	}
}
