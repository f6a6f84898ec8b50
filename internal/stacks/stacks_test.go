package stacks

import (
	"os"
	"strings"
	"testing"
)

const source = `package kv
func (s *S) get() {
	s.mu.Lock()
}
func (s *S) tick() {
	s.mu.Lock()
	s.mu.Unlock()
	sleep()
}
func dial(s *S) {
	s.mu.Lock()
	if s.done {
		s.mu.Unlock()
		return
	}
	defer s.mu.Unlock()
	connect()
}
`

const sample = `goroutine 1 [sync.Mutex.Lock, 2 minutes, synctest bubble 7]:
internal/sync.(*Mutex).lockSlow(0xc10)
	mutex.go:149 +0x15d
example.org/kv.(*S).get(0xc00)
	kv.go:3 +0x1

goroutine 2 [sleep (durable), synctest bubble 7]:
example.org/kv.(*S).tick(0xc00)
	kv.go:8 +0x1

goroutine 3 [select]:
example.org/kv.dial(...)
	kv.go:17
`

func TestParse(t *testing.T) {
	all := parse(sample)
	if g := all[0]; !g.Stalled || g.Bubble != "7" || g.Mutex() != "0xc10" || g.Site() != "kv.go:3" {
		t.Errorf("%+v", g)
	}
	if g := all[2]; g.Stalled || g.Bubble != "" || g.WaitsForMutex() {
		t.Errorf("%+v", g)
	}
	if g := Current(); !strings.Contains(g.Text, "TestParse") {
		t.Errorf("%+v", g)
	}
}

func TestLikelyHolder(t *testing.T) {
	t.Chdir(t.TempDir())
	all := parse(sample)
	if got := likelyHolders(all[0], all); len(got) != 1 || got[0].ID != "2" {
		t.Errorf("without the source: %v, want the method of the same object", got)
	}
	if err := os.WriteFile("kv.go", []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := likelyHolders(all[0], all); len(got) != 1 || got[0].ID != "3" {
		t.Errorf("with the source: %v, want the function that has locked", got)
	}
}

func TestSlowHolderIsNoReasonToGiveUp(t *testing.T) {
	const caller = "goroutine 9 [running]:\nexample.org/kv.watch()\n\tkv.go:1\n\n"
	for other, want := range map[string]bool{
		"[chan receive]:\nexample.org/kv.idle()":                    true,
		"[syscall]:\nexample.org/other.read()":                      true,
		"[syscall]:\nexample.org/kv.flush()":                        false, // outside the bubble, on a slow disk
		"[runnable]:\nexample.org/kv.flush()":                       false, // waits for a CPU
		"[syscall, synctest bubble 7]:\nexample.org/other.fsync()":  false,
		"[chan receive, synctest bubble 7]:\nexample.org/kv.wait()": false, // for something outside the bubble
	} {
		if got := WaitsOnlyForItself(parse(caller+sample+"\ngoroutine 4 "+other+"\n\tkv.go:1\n"), "7"); got != want {
			t.Errorf("with %s: %t", other, got)
		}
	}
}
