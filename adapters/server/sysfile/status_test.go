package sysfile

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"syscall"
	"testing"
)

func TestNodeAt(t *testing.T) {
	nodes := []Node{{Name: "n1", ID: 1, Host: "10.0.0.1"}, {Name: "n11", ID: 11, Host: "10.0.0.11"}, {Name: "n3", ID: 3, Host: "fd00::3"}}
	for text, want := range map[string]string{
		"10.0.0.11:8300": "n11", "http://10.0.0.1:4001/": "n1", "rabbit@n11": "n11", "11": "n11", "[fd00::3]:1": "n3",
		"10.0.0.111": "", "host:1": "", "": "",
	} {
		if got := nodeAt(text, nodes); got != want {
			t.Errorf("%q is node %q, want %q", text, got, want)
		}
	}
}

func TestOnlyAResponseDeniesLeading(t *testing.T) {
	ownRole, address := &Check{}, &Check{Address: regexp.MustCompile("(.+)")}
	for _, c := range []struct {
		check *Check
		err   error
		want  bool
	}{
		{ownRole, errors.New("status 503"), true},
		{ownRole, expired("the timeout expired"), false},
		{ownRole, &net.OpError{Op: "read", Err: syscall.ECONNRESET}, false},
		{address, errors.New("status 500"), false},
	} {
		if got := c.check.deniesLeading(fmt.Errorf("leader: %w", c.err)); got != c.want {
			t.Errorf("%v: %t, want %t", c.err, got, c.want)
		}
	}
}

func TestLeaders(t *testing.T) {
	var l leaders
	want := func(when, node, leader string, term uint64) {
		t.Helper()
		if gotLeader, gotTerm := l.accordingTo(node, true); gotLeader != leader || gotTerm != term {
			t.Errorf("%s: %s follows %q in term %d, want %q in term %d", when, node, gotLeader, gotTerm, leader, term)
		}
	}
	l.record("n1", view{leader: "n1"})
	l.record("n1", view{leader: "n1"})
	l.recordTimeout("n1", context.DeadlineExceeded)
	want("after a slow check", "n3", "n1", 1)
	l.record("n2", view{leader: "n2"})
	want("with a new leader", "n3", "n2", 2)
	want("with a new leader", "n1", "n1", 1)
	l.record("n1", view{})
	l.record("n2", view{})
	l.record("n3", view{leader: "n3", term: 2})
	want("with a claim for a past term", "n3", "", 0)
	l.record("n3", view{leader: "n3", term: 7})
	want("with a reported term", "n1", "n3", 7)
}
