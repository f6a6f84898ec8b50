package sim_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/adapters/replica/sim"
	"nines/testbed/support/golden"
)

// transcript runs each script in turn, and compares the commands and their output with the test's golden file.
// It returns the cluster.
func transcript(t *testing.T, scripts ...string) *sim.Cluster {
	t.Helper()
	c := toys(t)
	var text strings.Builder
	for _, script := range scripts {
		for line := range strings.Lines(strings.TrimSpace(script)) {
			fmt.Fprintln(&text, ">", strings.TrimSpace(line))
		}
		text.WriteString(c.Exec(script))
	}
	golden.Open(t).Check(t, "transcript", text.String())
	return c
}

// wantUp checks which nodes are running.
func wantUp(t *testing.T, c *sim.Cluster, want ...bool) {
	t.Helper()
	for node, up := range want {
		if s := c.Status(node); s.Up != up {
			t.Errorf("node %d: %+v, want it up: %t", node, s, up)
		}
	}
}

func toys(t *testing.T) *sim.Cluster {
	t.Helper()
	c, err := sim.New(sim.ClusterConfig{Nodes: 3, New: newToy})
	if err != nil {
		t.Fatal(err)
	}
	c.Log()
	return c
}

// Only the scripted actions happen, and replies wait for every node's fsync.
func TestScript(t *testing.T) {
	c := transcript(t, `call n1 1 write 7 70`, `do n1`, `
		do n1->*
		do n2`, `pending`, `settle`, `call n1 1 read 7`, `call n2 1 read 7`)
	if replies := c.Replies(); len(replies) != 2 || replies[1].Reply.Value != 70 {
		t.Errorf("the replies are %+v, want one to the write, and 70 for the read", replies)
	}
}

// A crash loses the fsync in progress, and messages to a node that is down are lost.
func TestScriptCrash(t *testing.T) {
	c := transcript(t, `call n1 1 write 7 70`, `
		do n1
		do n1->n2
		crash n2
		do n1->n3
		crash n1
		restart n1
		do n3
		do n3->n1
		restart n2
		pending`, `
		tick n1 10
		dup n1->n2
		drop #7 #8`)
	wantUp(t, c, true, true, true)
	if s := c.Status(1); s.Applied != 0 {
		t.Errorf("n2 has kept the entry that it had not synced: %+v", s)
	}
}

// A trap fires before any of the step's output is performed.
func TestTrap(t *testing.T) {
	c := transcript(t, `
		at n2 durable crash n1
		at n3 durable crash n3
		call n1 1 write 7 70
		settle
		status`)
	wantUp(t, c, false, true, false)
	if replies := c.Replies(); len(replies) != 0 {
		t.Errorf("the write was answered: %+v", replies)
	}
}

func TestBadScript(t *testing.T) {
	transcript(t, `
		tick
		tick n9
		tick n1 many
		call n1 x read 1
		call n1 1 read
		call n1 1 txn 5
		call n1 1 txn 5 read(1
		call n1 1 txn 5 read(1,2)
		do #9
		restart n1
		explode n1`)
}
