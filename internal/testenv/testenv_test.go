package testenv_test

import (
	"errors"
	"testing"

	"nines/internal/testenv"
)

// recorder notes how a test would have ended.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Skip(...any)           { r.outcome = "deferred" }
func (r *recorder) Skipf(string, ...any)  { r.outcome = "skipped" }
func (r *recorder) Fatalf(string, ...any) { r.outcome = "failed" }

func TestRequire(t *testing.T) {
	for mode, want := range map[string][2]string{ // the outcomes when the test's requirement is met, and when it is not
		"":         {"deferred", "deferred"},
		"on":       {"run", "skipped"},
		"off":      {"deferred", "deferred"},
		"required": {"run", "failed"},
		"requierd": {"failed", "failed"},
	} {
		t.Setenv(testenv.Variable, mode)
		for i, missing := range []error{nil, errors.New("no etcd")} {
			r := &recorder{t, "run"}
			if testenv.Require(r, missing); r.outcome != want[i] {
				t.Errorf("mode %q, missing %v: %s, want %s", mode, missing, r.outcome, want[i])
			}
		}
	}
}

func TestSlow(t *testing.T) {
	for setting, want := range map[string]string{"": "deferred", "on": "run"} {
		t.Setenv(testenv.SlowVariable, setting)
		r := &recorder{t, "run"}
		if testenv.Slow(r); r.outcome != want {
			t.Errorf("%s=%s: %s, want %s", testenv.SlowVariable, setting, r.outcome, want)
		}
	}
}

func TestSeeds(t *testing.T) {
	for setting, want := range map[string]int{"": 3, "many": 100} {
		t.Setenv("NINES_SEEDS", setting)
		if testing.Short() {
			want = 3
		}
		if got := testenv.Seeds(3, 100); got != want {
			t.Errorf("NINES_SEEDS=%s: %d seeds, want %d", setting, got, want)
		}
	}
}

func TestSearch(t *testing.T) {
	for setting, want := range map[string]string{"": "deferred", "many": "run"} {
		t.Setenv("NINES_SEEDS", setting)
		r := &recorder{t, "run"}
		if testenv.Search(r); r.outcome != want {
			t.Errorf("NINES_SEEDS=%s: %s, want %s", setting, r.outcome, want)
		}
	}
}
