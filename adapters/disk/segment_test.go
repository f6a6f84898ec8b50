package disk

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

// segmentOf returns a segment with records of the given sizes, and their offsets. The last offset is the
// end.
func segmentOf(sizes ...int) (b []byte, recs []Record, at []int) {
	b = appendSegmentHeader(nil, 1, 1)
	for i, n := range sizes {
		at = append(at, len(b))
		recs = append(recs, Record{Kind: byte(i), Index: uint64(i), Data: bytes.Repeat([]byte{0xa5}, n)})
		b = appendRecord(b, recs[i])
	}
	return b, recs, append(at, len(b))
}

// onDisk is a disk whose only segment is b.
func onDisk(t *testing.T, b []byte) *Disk {
	t.Helper()
	cfg := Config{Dir: t.TempDir()}
	do(t, os.WriteFile(filepath.Join(cfg.Dir, segmentName(1)), b, 0o644))
	return newTestDisk(t, cfg)
}

// The expected bytes were computed by an independent program.
func TestFormat(t *testing.T) {
	b := appendSegmentHeader(nil, 1, 2)
	b = appendRecord(b, Record{Kind: 3, Index: 4, Data: []byte("five")})
	want := "6e696e65736f6731010000000000000002000000000000008ee20be7" + // magic, number, oldest, checksum
		"9b22e3e30400000003040000000000000064c731c966697665" // checksum, length, kind, index, checksum, data
	if got := fmt.Sprintf("%x", b); got != want {
		t.Errorf("a segment is\n%s, want\n%s", got, want)
	}
}

// Wherever the last segment is truncated, the complete records before that point survive, and the log
// continues from there.
func TestTornTail(t *testing.T) {
	b, recs, at := segmentOf(0, 3, 40)
	for cut := segmentHeader; cut <= len(b); cut++ {
		whole := 0
		for whole < len(recs) && at[whole+1] <= cut {
			whole++
		}
		d := onDisk(t, b[:cut])
		s := open(t, d)
		if got := replay(t, s); !equal(got, recs[:whole]) {
			t.Fatalf("cut at %d: replayed %v, want %d records", cut, got, whole)
		}
		do(t, s.Append(rec(9)))
		do(t, s.Sync())
		do(t, d.Crash())
		if got, want := replay(t, open(t, d)), append(slices.Clone(recs[:whole]), rec(9)); !equal(got, want) {
			t.Fatalf("cut at %d: after going on %v, want %v", cut, got, want)
		}
		do(t, d.Close())
	}
}

// A file whose size reached the disk before its last sectors ends in zeros.
func TestTailOfZeros(t *testing.T) {
	b, recs, at := segmentOf(700, 2000, 1500, 40)
	for sector := 0; sector < len(b); sector += 512 {
		torn := slices.Clone(b)
		clear(torn[sector:])
		if sector == 0 {
			continue // the header was durable before the first record was written
		}
		whole := 0
		for whole < len(recs) && at[whole+1] <= sector {
			whole++
		}
		if got := replay(t, open(t, onDisk(t, torn))); !equal(got, recs[:whole]) {
			t.Errorf("zeros from byte %d: replayed %d records, want %d", sector, len(got), whole)
		}
	}
	if got := replay(t, open(t, onDisk(t, append(slices.Clone(b), make([]byte, 5000)...)))); !equal(got, recs) {
		t.Errorf("zeros behind the last record: replayed %d records, want %d", len(got), len(recs))
	}
}

// A flipped bit is detected anywhere. Only in the last record's data is it treated as a torn write.
func TestDamage(t *testing.T) {
	b, recs, at := segmentOf(10, 600, 10)
	last := at[2] + recordHeader
	for i := range b {
		damaged := slices.Clone(b)
		damaged[i] ^= 1 << (i % 8)
		d := onDisk(t, damaged)
		s, err := d.Open()
		if i >= last {
			if err != nil {
				t.Fatalf("bit changed in byte %d: %v", i, err)
			}
			if got := replay(t, s); !equal(got, recs[:2]) {
				t.Fatalf("bit changed in byte %d: replayed %v", i, got)
			}
			do(t, d.Close())
			continue
		}
		begins := 0 // offset of the damaged header or record
		for _, a := range at {
			if a <= i {
				begins = a
			}
		}
		if want := fmt.Sprintf(" %d: ", begins); err == nil || !strings.Contains(err.Error(), segmentName(1)) || !strings.Contains(err.Error(), want) {
			t.Fatalf("bit changed in byte %d: %v, want the segment and the offset %d", i, err, begins)
		}
	}
}

// A torn record is corruption in any segment but the last, and a missing segment or log is an error.
func TestDamageAcrossSegments(t *testing.T) {
	messages := golden.Open(t)
	for name, damage := range map[string]func(dir string) error{
		"cut off":       func(dir string) error { return os.Truncate(filepath.Join(dir, segmentName(2)), 40) },
		"removed":       func(dir string) error { return os.Remove(filepath.Join(dir, segmentName(2))) },
		"removed first": func(dir string) error { return os.Remove(filepath.Join(dir, segmentName(1))) },
		"empty":         func(dir string) error { return os.Truncate(filepath.Join(dir, segmentName(3)), 0) },
		"renamed": func(dir string) error {
			return os.Rename(filepath.Join(dir, segmentName(1)), filepath.Join(dir, segmentName(2)))
		},
		"swapped": func(dir string) error {
			b, err := os.ReadFile(filepath.Join(dir, segmentName(1)))
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, segmentName(2)), b, 0o644)
		},
		"foreign name": func(dir string) error { return os.WriteFile(filepath.Join(dir, "1.log"), nil, 0o644) },
		"log removed":  func(dir string) error { _, err := removeAll(dir, "*.log"); return err },
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{Dir: t.TempDir(), SegmentBytes: 1}
			d := newTestDisk(t, cfg)
			defer d.Close()
			s := open(t, d)
			for i := uint64(1); i < 3; i++ {
				do(t, s.Append(rec(i)))
				do(t, s.Sync()) // this sync fills the active segment
			}
			do(t, s.SaveSnapshot(1, nil))
			do(t, s.Close())
			do(t, damage(cfg.Dir))
			for range 2 { // a second attempt fails too
				_, err := d.Open()
				messages.Error(t, name, err)
			}
		})
	}
}

func removeAll(dir, pattern string) (n int, err error) {
	names, err := filepath.Glob(filepath.Join(dir, pattern))
	for _, name := range names {
		if err := os.Remove(name); err != nil {
			return n, err
		}
		n++
	}
	return n, err
}

func TestDamagedSnapshotIsFound(t *testing.T) {
	cfg := Config{Dir: t.TempDir()}
	d := newTestDisk(t, cfg)
	defer d.Close()
	s := open(t, d)
	do(t, s.SaveSnapshot(7, []byte("state")))
	name := filepath.Join(cfg.Dir, snapshotName)
	b, err := os.ReadFile(name)
	do(t, err)
	for i := range b {
		damaged := slices.Clone(b)
		damaged[i] ^= 1 << (i % 8)
		do(t, os.WriteFile(name, damaged, 0o644))
		if _, _, err := s.Snapshot(); err == nil {
			t.Errorf("bit changed in byte %d: no error", i)
		}
		do(t, os.WriteFile(name, b[:i], 0o644))
		if _, _, err := s.Snapshot(); err == nil {
			t.Errorf("cut at byte %d: no error", i)
		}
	}
}

// For any input, scan terminates, and the records that it accepts encode back to the same bytes.
func FuzzScan(f *testing.F) {
	b, _, _ := segmentOf(0, 10, 600)
	f.Add(b)
	f.Add(b[:300])
	f.Fuzz(func(t *testing.T, b []byte) {
		number, oldest, err := parseSegmentHeader(b)
		if err != nil {
			return
		}
		again := appendSegmentHeader(nil, number, oldest)
		end, err := scan(b, func(r Record) error { again = appendRecord(again, r); return nil })
		if end > len(b) || !bytes.Equal(again, b[:end]) {
			t.Errorf("read %x up to %d (%v), would write %x", b, end, err, again)
		}
	})
}

// FuzzRecords fixes up the header checksums, so that the fuzzer gets past them.
func FuzzRecords(f *testing.F) {
	f.Add(byte(1), uint64(2), []byte("data"), []byte("rest"))
	f.Fuzz(func(t *testing.T, kind byte, index uint64, data, rest []byte) {
		want := Record{Kind: kind, Index: index, Data: data}
		b := append(appendRecord(nil, want), rest...)
		r, size, err := parseRecord(b)
		if err != nil || size != recordHeader+len(data) || !equal([]Record{r}, []Record{want}) {
			t.Errorf("%+v became %+v, %d bytes, %v", want, r, size, err)
		}
		binary.LittleEndian.PutUint32(b[4:], binary.LittleEndian.Uint32(b[4:])+1) // a corrupt length must be detected
		if _, _, err := parseRecord(b); err == nil || err == errTorn {
			t.Errorf("a damaged length: %v", err)
		}
	})
}
