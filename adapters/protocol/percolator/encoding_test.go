package percolator

import (
	"bytes"
	"errors"
	"testing"

	"nines/adapters/commit"
	"nines/adapters/kv"
)

func exampleCommands() []command {
	writes := []kv.Write{{Key: 1, Value: []byte("12345678")}, {Key: 2}}
	return []command{
		&prewrite{start: 1, label: 7, coordinator: 1, term: 2, shards: []int{1, 0}, writes: writes},
		&finish{1, outcome{committed, 2}},
		&finish{3, outcome{status: withdrawn}},
		&prewrite{start: 4, shards: []int{1}, writes: writes},
		&collect{2, []timestamp{1, 2}},
	}
}

func TestMessageSizesAreThoseOfTheEncoding(t *testing.T) {
	for _, c := range exampleCommands() {
		if p, ok := c.(payload); ok && p.size() != len(c.appendTo(nil)) {
			t.Errorf("%+v has the size %d, and an encoding of %d bytes", c, p.size(), len(c.appendTo(nil)))
		}
	}
}

func FuzzDecodeEntry(f *testing.F) {
	f.Add(appendEntry(nil, exampleCommands()))
	f.Fuzz(func(t *testing.T, entry []byte) {
		commands, err := decodeEntry(entry, 2)
		if errors.Is(err, commit.ErrDamaged) {
			return
		}
		if again := appendEntry(nil, commands); err != nil || !bytes.Equal(again, entry) {
			t.Fatalf("got %x and the error %v, want %x", again, err, entry)
		}
		s := newStore()
		for _, c := range commands {
			c.apply(s, 0)
		}
		wantRestorable(t, s)
	})
}

func FuzzDecodeStore(f *testing.F) {
	example := newStore()
	for _, c := range exampleCommands() {
		c.apply(example, 0)
		f.Add(example.encode())
	}
	f.Fuzz(func(t *testing.T, snapshot []byte) {
		if s, err := decodeStore(snapshot, 2, 0); !errors.Is(err, commit.ErrDamaged) {
			wantRestorable(t, s)
		}
	})
}

func wantRestorable(t *testing.T, s *store) {
	t.Helper()
	restored, err := decodeStore(s.encode(), 2, 0)
	if err != nil || !bytes.Equal(restored.encode(), s.encode()) {
		t.Fatalf("the snapshot %x was restored as %x, with the error %v", s.encode(), restored.encode(), err)
	}
}
