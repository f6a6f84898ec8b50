package step_test

import (
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/replica/step"
)

// periodic is a machine with a periodic timer.
type periodic struct {
	*toy
	every, passed, due, steps int
	began                     time.Time
	onExpiry                  func(late time.Duration)
}

func (r *periodic) Step(in step.Input, out *step.Output) {
	if r.steps++; r.steps == 1 {
		r.began, r.due = time.Now(), r.every
	}
	r.toy.Step(in, out)
	if r.passed += in.Ticks; r.passed >= r.due {
		r.onExpiry(time.Since(r.began) - time.Duration(r.due)*r.cfg.Tick)
		r.due += r.every
	}
	out.Alarm = r.due - r.passed
}

// A machine with short ticks is stepped at its alarms, and not at every tick.
func TestAlarms(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tick = 100 * time.Microsecond // a heartbeat interval has 500 ticks
		fired := 0
		var m *periodic
		start(t, step.Open(func(cfg step.Config) (step.Machine, error) {
			if cfg.Self != 0 {
				return newToy(cfg)
			}
			if cfg.Tick != tick || cfg.HeartbeatTicks != 500 || cfg.ElectionTicks != 5000 {
				t.Errorf("a tick is %v, a heartbeat %d, an election timeout %d", cfg.Tick, cfg.HeartbeatTicks, cfg.ElectionTicks)
			}
			m = &periodic{toy: toyWith(cfg, ""), every: 123, onExpiry: func(late time.Duration) {
				if fired++; late < 0 || late > tick {
					t.Errorf("alarm %d came %v late", fired, late)
				}
			}}
			return m, nil
		}, step.Tick(tick)), nil)
		synctest.Sleep(time.Second)
		if fired < 80 || fired > 82 || m.steps > fired+200+10 { // besides its alarms, the machine is stepped by 200 polls
			t.Errorf("%d alarms in %d steps", fired, m.steps)
		}
	})
}
