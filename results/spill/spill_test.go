package spill

import (
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"testing"

	"nines/bench"
)

// filled returns a sample with a random value in every field, including fields added later.
func filled(r *rand.Rand) (s bench.Sample) {
	v := reflect.ValueOf(&s).Elem()
	for _, f := range v.Fields() {
		x := r.Uint64() >> r.IntN(64)
		if f.CanInt() {
			f.SetInt(int64(x))
		} else {
			f.SetUint(x & (1<<f.Type().Bits() - 1))
		}
	}
	if r.IntN(10) == 0 {
		s.Sent, s.Done = bench.Never, bench.Never
	}
	return s
}

// TestParts checks that each partition returns its samples in order, and that no file remains.
func TestParts(t *testing.T) {
	dir := t.TempDir()
	f, err := Create(dir, 3)
	if err != nil {
		t.Fatal(err)
	}
	r := rand.New(rand.NewPCG(1, 2))
	want := make([][]bench.Sample, 3)
	for range 20_000 { // enough samples to fill several blocks
		to, s := r.IntN(2), filled(r) // the last part stays empty
		want[to] = append(want[to], s)
		if err := f.Add(to, &s); err != nil {
			t.Fatal(err)
		}
	}
	for i := range want {
		got, err := f.Read(i)
		if err != nil || !slices.Equal(got, want[i]) || f.Len(i) != len(want[i]) {
			t.Errorf("part %d: %v; %d samples of %d, or others", i, err, len(got), len(want[i]))
		}
	}
	if len(f.parts[0].blocks) < 2 {
		t.Errorf("%d blocks: no test of where they meet", len(f.parts[0].blocks))
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("%v: left %v", err, left)
	}
}

// TestDamaged checks that a corrupt file gives an error, not wrong samples or a panic.
func TestDamaged(t *testing.T) {
	f, err := Create(t.TempDir(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r := rand.New(rand.NewPCG(1, 2))
	for f.end == 0 {
		s := filled(r)
		if err := f.Add(0, &s); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := f.file.WriteAt(slices.Repeat([]byte{0xff}, 1000), f.end-1000); err != nil {
		t.Fatal(err)
	}
	if got, err := f.Read(0); err == nil {
		t.Errorf("%d samples, and no error", len(got))
	}
	if err := f.file.Truncate(100); err != nil {
		t.Fatal(err)
	}
	if got, err := f.Read(0); err == nil {
		t.Errorf("%d samples of a file that was cut, and no error", len(got))
	}
}
