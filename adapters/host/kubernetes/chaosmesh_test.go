package kubernetes_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/chaos"
	"nines/testbed/support/golden"
)

// Chaos Mesh affects one direction of a link until the fault is healed, and Hurts reports its state.
func TestLinks(t *testing.T) {
	messages := golden.Open(t)
	for want, fault := range map[string]chaos.LinkFault{
		`"action":"partition"`: {Cut: true},
		`"delay":{"correlation":"0","jitter":"1ms","latency":"20ms"}`: {Delay: 20 * time.Millisecond, Jitter: time.Millisecond},
		`"loss":{"correlation":"0","loss":"7"}`:                       {Loss: 0.07},
		`"rate":"1000000bps"`:                                         {Rate: 1e6},
	} {
		f := &fake{status: running, mesh: true}
		s, err := open(t, f, 1)
		if err != nil {
			t.Fatal(err)
		}
		heal, err := s.HurtLink("n1", "n2", fault)
		if err != nil {
			t.Fatal(err)
		}
		made := f.made[len(f.made)-1]
		name := f.made[0]["metadata"].(object)["name"]
		spec, _ := json.Marshal(made["spec"])
		ways := fmt.Sprintf(`"selector":{"pods":{"lab":["%[1]s-0"]}},"target":{"mode":"all","selector":{"pods":{"lab":["%[1]s-1"]}}}`, name)
		if !strings.Contains(string(spec), want) || !strings.Contains(string(spec), ways) || made["spec"].(object)["direction"] != "to" || made["spec"].(object)["mode"] != "all" || made["metadata"].(object)["ownerReferences"] == nil {
			t.Errorf("%v: asked for %v, want %s and %s", fault, made, want, ways)
		}
		if got := s.Hurts(); len(got) != 1 {
			t.Errorf("%v: active faults: %q", fault, got)
		}
		messages.Check(t, fmt.Sprint(fault), strings.Join(s.Hurts(), "\n"))
		if harm := heal(); !harm.Uncounted {
			t.Errorf("%v: Chaos Mesh cannot count packets, but the effect is %+v", fault, harm)
		}
		if got := s.Hurts(); len(got) > 0 {
			t.Errorf("%v: active faults after healing: %q", fault, got)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}

// Chaos Mesh delays fsyncs only. Faults that it lacks are rejected with a hint at privileged pods.
func TestDisks(t *testing.T) {
	messages := golden.Open(t)
	f := &fake{status: running, mesh: true}
	s, err := open(t, f, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	heal, err := s.HurtDisk("n2", chaos.DiskFault{SyncDelay: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	spec, _ := json.Marshal(f.made[len(f.made)-1]["spec"])
	for _, want := range []string{`"delay":"20ms","methods":["fsync","fsyncdir"]`, `-1"]}},"volumePath":"/data"`} {
		if !strings.Contains(string(spec), want) {
			t.Errorf("asked for %s, want %s", spec, want)
		}
	}
	if got := s.Hurts(); len(got) != 1 {
		t.Errorf("active faults: %q", got)
	}
	messages.Check(t, "active", strings.Join(s.Hurts(), "\n"))
	if harm := heal(); !harm.Uncounted || len(s.Hurts()) > 0 {
		t.Errorf("after healing: effect %+v, active faults %q", harm, s.Hurts())
	}
	for _, err := range []error{s.Refuses("stall"), s.Excuse(chaos.CanKill)} {
		if err == nil || !strings.Contains(err.Error(), "privileged: true") {
			t.Errorf("error for an unsupported fault: %v", err)
		}
	}
	if err := errors.Join(s.Refuses("slow-sync"), s.Excuse(chaos.CanDisk)); err != nil {
		t.Error(err)
	}
}

// A fault is injected when Chaos Mesh reports it, and its onset is shortly before.
func TestLateChaosMesh(t *testing.T) {
	t.Parallel()
	f := &fake{status: running, mesh: true, meshDelay: 1500 * time.Millisecond}
	s, err := open(t, f, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	requested := time.Now()
	if _, err := s.HurtLink("n1", "n2", chaos.LinkFault{Delay: 500 * time.Microsecond}); err != nil || len(s.Hurts()) != 1 {
		t.Fatalf("%v; active faults: %q", err, s.Hurts())
	}
	made := f.made[len(f.made)-1]
	effect := made["metadata"].(object)["created"].(time.Time).Add(f.meshDelay)
	if onset := s.Onset(requested); onset.After(effect) || !onset.After(requested) || !s.Onset(time.Now()).IsZero() {
		t.Errorf("the onset is %v after the request, and the effect %v", onset.Sub(requested), effect.Sub(requested))
	}
	if got := made["spec"].(object)["delay"].(object)["latency"]; got != "0.5ms" {
		t.Errorf("the latency is %v", got)
	}
}
