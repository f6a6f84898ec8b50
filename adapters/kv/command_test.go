package kv

import (
	"bytes"
	"encoding/binary"
	"errors"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"nines/bench"
	"nines/testbed/support/golden"
	"nines/testbed/support/property"
)

func drawCommand(t *rapid.T) Command {
	c := Command{
		Session: rapid.Uint64().Draw(t, "session"),
		Seq:     rapid.Uint64Min(1).Draw(t, "seq"),
		Kind:    rapid.SampledFrom([]bench.Kind{bench.Write, bench.CAS, bench.Transact}).Draw(t, "kind"),
		Key:     rapid.Uint64().Draw(t, "key"),
		Arg:     rapid.Uint64Min(1).Draw(t, "arg"),
		Expect:  rapid.Uint64().Draw(t, "expect"),
		Size:    rapid.Uint32Range(bench.MinValueSize, 100).Draw(t, "size"),
	}
	if c.Kind == bench.Transact {
		c.Txn = &bench.Txn{Micros: rapid.SliceOfN(micro, 1, 6).Draw(t, "micros")}
	}
	return c
}

func TestCommandRoundTrip(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		c := drawCommand(t)
		b := c.AppendTo([]byte("before"))
		if want := len("before") + c.Len(); len(b) != want {
			t.Fatalf("%d bytes, want %d: the value is carried in full", len(b), want)
		}
		if got, err := Decode(b[len("before"):]); err != nil || !reflect.DeepEqual(got, c) {
			t.Fatalf("%+v, %v; want %+v", got, err, c)
		}
	})
}

func TestDecodeRefuses(t *testing.T) {
	valid := func() Command { return Command{Session: 1, Seq: 1, Kind: bench.Write, Key: 1, Arg: 1, Size: 16} }
	with := func(change func(*Command)) []byte {
		c := valid()
		change(&c)
		return c.AppendTo(nil)
	}
	whole := with(func(*Command) {})
	huge := bytes.Clone(whole)
	binary.LittleEndian.PutUint32(huge[33:], 1<<31)
	txn := func(m ...bench.Micro) []byte {
		return with(func(c *Command) { c.Kind, c.Txn = bench.Transact, &bench.Txn{Micros: m} })
	}
	one := txn(bench.Micro{Kind: bench.Read})
	many := bytes.Clone(one)
	binary.LittleEndian.PutUint32(many[headerSize+8:], 2)
	messages := golden.Open(t)
	for name, b := range map[string][]byte{
		"empty":                 nil,
		"short header":          whole[:44],
		"short value":           whole[:52],
		"long value":            append(bytes.Clone(whole), 0),
		"huge size":             huge,
		"size 7":                with(func(c *Command) { c.Size = 7 }),
		"read":                  with(func(c *Command) { c.Kind = bench.Read }),
		"unknown kind":          with(func(c *Command) { c.Kind = 99 }),
		"sequence 0":            with(func(c *Command) { c.Seq = 0 }),
		"id 0":                  with(func(c *Command) { c.Arg = 0 }),
		"truncated transaction": one[:len(one)-1],
		"too high a count":      many,
		"trailing byte":         append(bytes.Clone(one), 0),
		"empty transaction":     txn(),
		"nested transaction":    txn(bench.Micro{Kind: bench.Transact}),
		"transaction with id 0": with(func(c *Command) {
			c.Kind, c.Arg, c.Txn = bench.Transact, 0, &bench.Txn{Micros: []bench.Micro{{Kind: bench.Read}}}
		}),
	} {
		_, err := Decode(b)
		if !errors.Is(err, ErrCommand) {
			t.Errorf("%s: %v, want ErrCommand", name, err)
		}
		messages.Error(t, name, err)
	}
}

func FuzzDecode(f *testing.F) {
	c := Command{Session: 1, Seq: 2, Kind: bench.CAS, Key: 3, Arg: 4, Expect: 5, Size: 9}
	f.Add(c.AppendTo(nil))
	c.Kind, c.Txn = bench.Transact, &bench.Txn{Micros: []bench.Micro{{Kind: bench.Write, Key: 1, Arg: 2}, {Kind: bench.Add, Key: 3, Arg: minus(4)}}}
	f.Add(c.AppendTo(nil))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := Decode(b)
		if err != nil {
			if !errors.Is(err, ErrCommand) {
				t.Errorf("%v is no ErrCommand", err)
			}
			return
		}
		const fixed = headerSize + bench.MinValueSize
		if again := c.AppendTo(nil); len(again) != len(b) || !bytes.Equal(again[:fixed], b[:fixed]) {
			t.Errorf("%+v is written as %x, was read from %x", c, again, b)
		}
	})
}
