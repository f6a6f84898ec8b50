package sysfile

import (
	"fmt"
	"testing"

	"nines/adapters/host"
)

func TestLeaderFromTheLog(t *testing.T) {
	f := mustParse(t, fmt.Sprintf(fakeFile, "fake")+`leader: {log: became, match: became leader, term: 'term (\d+)'}`)
	check, err := f.Leader.prepare(Values{})
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{file: f, nodes: map[string]*node{"n1": {place: host.Place{Name: "n1"}}, "n2": {place: host.Place{Name: "n2"}}}}
	want := func(when, node, leader string, term uint64) {
		t.Helper()
		got, _ := s.leaderStatus(t.Context(), check, s.nodes[node])
		if got.Leader != leader || got.Term != term || got.LeaderUnanswered || got.LeaderInferred != (leader != node) {
			t.Errorf("%s: %s reports %+v, want %q in term %d", when, node, got, leader, term)
		}
	}
	first, second := s.ReadLog("n1", 0), s.ReadLog("n2", 0)
	want("before an election", "n1", "", 0)
	first("became leader in term 3")
	first("took a snapshot in term 9")
	want("after the election", "n1", "n1", 3)
	want("after the election", "n2", "n1", 3)
	second("became leader in term 4")
	want("with a new leader", "n2", "n2", 4)
	first("became follower in term 4")
	want("after stepping down", "n1", "n2", 4)
	s.ReadLog("n2", 1)
	want("after another process restarted", "n2", "n2", 4)
	s.ReadLog("n2", 0)
	want("after the leader restarted", "n2", "", 0)
	if f.FindsLeader([]host.Place{{Client: "10.0.0.1:1"}, {Client: "10.0.0.2:1"}}) {
		t.Error("the log of an existing cluster cannot be read")
	}
}
