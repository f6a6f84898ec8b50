package history

import (
	"nines/bench"
	"nines/results/history/internal/edn"
)

// held is the value of a mutex that is locked.
const held = "held"

// parseMutex converts :acquire to a compare-and-swap from absent to [held], and :release to the reverse.
// As in Jepsen's mutex model, any process may release it.
func (j *jepsen) parseMutex(s *bench.Sample, f string, v *edn.Value) error {
	if v.Sequence() && len(v.Items) == 2 {
		s.Key = j.keys.id(scalar(&v.Items[0]))
		v = &v.Items[1]
	}
	if v.Kind != edn.Nil {
		return valueErrorf(v, "%s is not a valid :%s value: want nil, or [mutex nil] if there are several mutexes", describeValue(v), f)
	}
	j.addAbsentText([]byte("free"))
	j.mutex = true
	s.Kind, s.Expect, s.Arg = bench.CAS, bench.IdleValue, j.writtenValue([]byte(held))
	if f == release {
		s.Expect, s.Arg = s.Arg, s.Expect
	}
	return nil
}
