package kv

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"testing"

	"nines/bench"
	"nines/testbed/support/golden"
)

// list encodes a list of elements as a value.
func list(es ...uint64) []byte {
	var b []byte
	for _, e := range es {
		b = binary.LittleEndian.AppendUint64(b, e)
	}
	return b
}

// number encodes a number as a value.
func number(n int64) []byte { return list(uint64(n)) }

func minus(n int64) uint64 { return uint64(-n) }

func TestExecute(t *testing.T) {
	messages := golden.Open(t)
	held := map[uint64][]byte{1: value(100, 16), 2: list(7, 8), 3: number(30), 4: number(math.MaxInt64)}
	type micros = []bench.Micro
	type found = []bench.Found
	for name, tc := range map[string]struct {
		micros micros
		found  found
		writes []Write
		aborts bool
	}{
		"reads": {
			micros{{Kind: bench.Read, Key: 1}, {Kind: bench.Read, Key: 9}, {Kind: bench.List, Key: 2}, {Kind: bench.List, Key: 9}, {Kind: bench.Read, Key: 3}},
			found{{Value: 100}, {}, {List: []uint64{7, 8}}, {}, {Value: 30}}, nil, false,
		},
		"writes are seen by what follows": {
			micros{{Kind: bench.Write, Key: 1, Arg: 5}, {Kind: bench.Read, Key: 1}, {Kind: bench.CAS, Key: 1, Expect: 5, Arg: 6}, {Kind: bench.Read, Key: 1}},
			found{{}, {Value: 5}, {Value: 5}, {Value: 6}}, []Write{{1, value(6, 12)}}, false,
		},
		"appends": {
			micros{{Kind: bench.Append, Key: 2, Arg: 9}, {Kind: bench.List, Key: 2}, {Kind: bench.Append, Key: 9, Arg: 1}, {Kind: bench.Append, Key: 2, Arg: 10}, {Kind: bench.List, Key: 9}},
			found{{}, {List: []uint64{7, 8, 9}}, {}, {}, {List: []uint64{1}}},
			[]Write{{2, list(7, 8, 9, 10)}, {9, list(1)}}, false,
		},
		"pops": {
			micros{{Kind: bench.Pop, Key: 2}, {Kind: bench.Append, Key: 2, Arg: 9}, {Kind: bench.Pop, Key: 9}, {Kind: bench.Pop, Key: 2}, {Kind: bench.List, Key: 2}},
			found{{Value: 7}, {}, {}, {Value: 8}, {List: []uint64{9}}}, []Write{{2, list(9)}}, false,
		},
		"what empties a list": {
			micros{{Kind: bench.Pop, Key: 2}, {Kind: bench.Pop, Key: 2}, {Kind: bench.Pop, Key: 2}, {Kind: bench.List, Key: 2}, {Kind: bench.Read, Key: 2}},
			found{{Value: 7}, {Value: 8}, {}, {}, {}}, []Write{{2, list()}}, false,
		},
		"a transfer": {
			micros{{Kind: bench.Add, Key: 3, Arg: minus(30)}, {Kind: bench.Add, Key: 9, Arg: 30}},
			found{{Value: 30}, {}}, []Write{{3, number(0)}, {9, number(30)}}, false,
		},
		"a transfer of too much": {
			micros{{Kind: bench.Add, Key: 9, Arg: 31}, {Kind: bench.Add, Key: 3, Arg: minus(31)}, {Kind: bench.Read, Key: 1}},
			found{{}, {Value: 30}}, nil, true,
		},
		"more than a number holds": {
			micros{{Kind: bench.Add, Key: 4, Arg: 1}},
			found{{Value: math.MaxInt64}}, nil, true,
		},
		"a cas of something else": {
			micros{{Kind: bench.Write, Key: 1, Arg: 5}, {Kind: bench.CAS, Key: 1, Expect: 100, Arg: 6}},
			found{{}, {Value: 5}}, nil, true,
		},
		"a cas of an absent key": {
			micros{{Kind: bench.CAS, Key: 9, Expect: bench.IdleValue, Arg: 6}},
			found{{}}, []Write{{9, value(6, 12)}}, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			e, err := Execute(func(key uint64) []byte { return slices.Clip(held[key]) }, tc.micros, 12)
			if (err != nil) != tc.aborts || err != nil && !errors.Is(err, bench.ErrAborted) {
				t.Errorf("it ends with %v, want an abort: %t", err, tc.aborts)
			}
			if tc.aborts {
				messages.Error(t, name, err)
			}
			if !slices.EqualFunc(e.Found, tc.found, sameFound) {
				t.Errorf("found %v, want %v", e.Found, tc.found)
			}
			if !slices.EqualFunc(e.Writes, tc.writes, sameWrite) {
				t.Errorf("writes %v, want %v", e.Writes, tc.writes)
			}
			if !slices.Equal(held[1], value(100, 16)) || !slices.Equal(held[2], list(7, 8)) || !slices.Equal(held[3], number(30)) {
				t.Error("what was there has changed")
			}
		})
	}
}

func sameFound(a, b bench.Found) bool { return a.Value == b.Value && slices.Equal(a.List, b.List) }

func sameWrite(a, b Write) bool { return a.Key == b.Key && slices.Equal(a.Value, b.Value) }

func TestValidateTxn(t *testing.T) {
	messages := golden.Open(t)
	for name, tc := range map[string]struct {
		txn   *bench.Txn
		size  uint32
		valid bool
	}{
		"nil":           {nil, 8, false},
		"empty":         {&bench.Txn{}, 8, false},
		"too long":      {&bench.Txn{Micros: make([]bench.Micro, MaxMicros+1)}, 8, false},
		"nested":        {&bench.Txn{Micros: []bench.Micro{{Kind: bench.Read}, {Kind: bench.Transact}}}, 8, false},
		"id 0":          {&bench.Txn{Micros: []bench.Micro{{Kind: bench.CAS}}}, 8, false},
		"short value":   {&bench.Txn{Micros: []bench.Micro{{Kind: bench.Write, Arg: 1}}}, 7, false},
		"no values":     {&bench.Txn{Micros: []bench.Micro{{Kind: bench.Append}, {Kind: bench.Add}, {Kind: bench.List}, {Kind: bench.Pop}}}, 0, true},
		"scan and list": {&bench.Txn{Micros: []bench.Micro{{Kind: bench.Scan, Arg: 1}, {Kind: bench.List}}}, 0, false},
		"empty scan":    {&bench.Txn{Micros: []bench.Micro{{Kind: bench.Scan}}}, 0, false},
		"longest scan":  {&bench.Txn{Micros: []bench.Micro{{Kind: bench.Scan, Arg: MaxScan}}}, 0, true},
	} {
		err := ValidateTxn(tc.txn, tc.size)
		if (err == nil) != tc.valid || err != nil && !errors.Is(err, ErrTxn) {
			t.Errorf("%s: %v, want it valid: %t", name, err, tc.valid)
		}
		if !tc.valid {
			messages.Error(t, name, err)
		}
	}
}
