package declared_test

import (
	"strings"
	"sync"
	"testing"
	"time"

	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench/run/declared"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/docs/example/mirror"
	"nines/results"
)

// outliveTrial is the function of the goroutines that TestMain lets remain.
func outliveTrial(wait func()) { wait() }

// leaky leaves a goroutine behind, unless wait is nil.
type leaky struct {
	replica.Replica
	wait func()
}

func (l leaky) Close() error {
	if l.wait != nil {
		go outliveTrial(l.wait)
	}
	return l.Replica.Close()
}

func TestLeakedGoroutineIsNamedAndKeepsTheResult(t *testing.T) {
	var held sync.Mutex
	held.Lock()
	defer held.Unlock()
	for name, wait := range map[string]func(){
		"nothing": nil,
		"channel": func() { <-make(chan struct{}) },
		"ticker": func() {
			for range time.Tick(time.Second) {
			}
		},
		"mutex, which stops the clock": func() {
			held.Lock()
			defer held.Unlock()
		},
	} {
		t.Run(name, func(t *testing.T) {
			open := func(env replica.Env) (replica.Replica, error) {
				r, err := mirror.Open(env)
				return leaky{r, wait}, err
			}
			systems := setup.Systems{declared.Outside(system.System{Name: "mine", Open: open, Deduplicates: true, Nodes: 2}, nil)}
			h, cfg, err := configure(t, systems, "mine", "")
			if err != nil {
				t.Fatal(err)
			}
			// As in the CLI, which ends its process if a trial is stuck.
			bubble := virtualtime.Bubble{Timeout: 10 * time.Second, Stuck: func(err error) { t.Error(err) }}
			r, err := bubble.Run(cfg)
			if err != nil || r.Facts.Failure != "" || len(h.History) < 100 {
				t.Fatal(err, r.Facts.Failure)
			}
			note := r.Facts.Notes[results.NoteGoroutinesLeft]
			if named := strings.Contains(note, "2 of declared_test.outliveTrial (leak_test.go:"); named != (wait != nil) || named != (note != "") || strings.Contains(note, ";") {
				t.Errorf("the note is %q", note)
			}
		})
	}
}
