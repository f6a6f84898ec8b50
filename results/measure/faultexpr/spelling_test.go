package faultexpr

import (
	"testing"
)

func TestNormalize(t *testing.T) {
	for pair, same := range map[[2]string]bool{
		{"crash({n1, n2})", "crash(n2) + crash(n1)"}:                         true,
		{"partition({n1, n2} | rest)", "partition(rest|{n2,n1})"}:            true,
		{"kill(leader) + delay(all, 5ms)", "delay(all, 5ms) + kill(leader)"}: true,
		{"one-way(leader -> rest)", "one-way(rest -> leader)"}:               false,
		{"crash(n1), crash(n2)", "crash(n2), crash(n1)"}:                     false,
		{"crash(n1, etcd)", "crash(n1)"}:                                     false,
		{`mark("a(b) + c(d)")`, `mark("c(d) + a(b)")`}:                       false,
	} {
		if a, b := Normalize(pair[0], ""), Normalize(pair[1], ""); (a == b) != same {
			t.Errorf("%q become %q and %q", pair, a, b)
		}
	}
}

func FuzzNormalize(f *testing.F) {
	f.Add("crash({n2, n1}) + delay(leader(s1) -> rest, 5ms)")
	f.Fuzz(func(t *testing.T, fault string) {
		if Retarget(fault, nil) != fault || fault != "" && Normalize(fault, fault) == "" {
			t.Errorf("%q is lost", fault)
		}
	})
}

func TestRetargetKeepsAnnotations(t *testing.T) {
	got := Retarget(`crash(follower(s1)) + mark("crash(follower)")`, map[string]string{"follower": "n2"})
	if want := `crash(n2) + mark("crash(follower)")`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
