package chaos

import (
	"errors"
	"slices"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// Throttle makes the fake's nodes use their whole quota, but at most half a CPU.
func (f *fake) Throttle(node string, quota float64) (func() (CPUUsage, error), error) {
	since := time.Now()
	return func() (CPUUsage, error) {
		u := CPUUsage{Elapsed: time.Since(since)}
		u.Used = time.Duration(min(quota, 0.5) * float64(u.Elapsed))
		u.Throttled = u.Elapsed - 2*u.Used
		return u, nil
	}, nil
}

func TestThrottleReportsTheCPUTimeThatNodesGot(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		list := run(t, f, t.Context(),
			Step{At: s, For: 2 * s, Fault: must(t, "throttle({n1, n3}, 0.125)")},
			Step{At: 4 * s, For: s, Fault: must(t, "throttle(n2, 2)")})
		golden.Values(t, list[0].Evidence, "n1 n3 0.1250 1.50")
		golden.Values(t, list[1].Evidence, "n2 0.5000 never")
	})
}

func TestThrottleQuota(t *testing.T) {
	if got := must(t, "throttle(leader, .50)").String(); got != "throttle(leader, 0.5)" {
		t.Errorf("it prints as %s", got)
	}
	if got := must(t, "throttle(leader, 100m)").String(); got != "throttle(leader, 0.1)" {
		t.Errorf("100m prints as %s", got)
	}
	for _, quota := range []string{"", ", 0", ", -1", ", 0.0001", ", 2000", ", 10%", ", 0.5m", ", 20ms", ", NaN", ", half"} {
		if f, err := Parse("throttle(leader" + quota + ")"); err == nil {
			t.Errorf("the quota %q is accepted as %v", quota, f)
		}
	}
}

// partialThrottler cannot throttle n3, and cannot heal n1.
type partialThrottler struct{ healed []string }

func (p *partialThrottler) Throttle(node string, _ float64) (func() (CPUUsage, error), error) {
	if node == "n3" {
		return nil, errors.New("unreachable")
	}
	return func() (CPUUsage, error) {
		p.healed = append(p.healed, node)
		if node == "n1" {
			return CPUUsage{}, errors.New("gone")
		}
		return CPUUsage{}, nil
	}, nil
}

func TestFailedThrottleHealsEveryNode(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		var site partialThrottler
		_, err := must(t, "throttle(all, 0.1)").Inject(t.Context(), Target{Cluster: onSite{f, &site}, Rand: stream(1, 2, 3)})
		if err == nil || !slices.Equal(site.healed, []string{"n1", "n2"}) {
			t.Fatalf("healed %v, with the error %v", site.healed, err)
		}
		golden.Values(t, err.Error(), "n3 unreachable n1 gone")
	})
}
