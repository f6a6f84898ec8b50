package dragonboat

import (
	"testing"

	"github.com/lni/dragonboat/v4/raftio"
	"github.com/lni/dragonboat/v4/raftpb"
	"github.com/lni/vfs"

	"nines/adapters/disk"
)

// failingTest is a logOwner whose failure fails the test.
type failingTest struct{ t *testing.T }

func (f failingTest) Fail(err error)                          { must(f.t, err) }
func (failingTest) Install(_ uint64, save func() error) error { return save() }

func TestCrashBetweenSnapshotAndLog(t *testing.T) {
	for name, c := range map[string]struct {
		snapshot raftpb.Snapshot
		vote     uint64
		kept     uint64 // of the entries 1 to 3, in term 1
	}{
		"own":         {raftpb.Snapshot{Index: 2, Term: 1}, 3, 1},
		"conflicting": {raftpb.Snapshot{Index: 2, Term: 2}, 0, 0},
		"ahead":       {raftpb.Snapshot{Index: 9, Term: 1}, 3, 0},
	} {
		t.Run(name, func(t *testing.T) {
			d, err := disk.New(disk.Config{})
			must(t, err)
			defer d.Close()
			open := func() *logDB {
				store, err := d.Open()
				must(t, err)
				l, err := openLog(store, vfs.NewMem(), failingTest{t})
				must(t, err)
				return l
			}
			l := open()
			entries := []raftpb.Entry{{Index: 1, Term: 1}, {Index: 2, Term: 1}, {Index: 3, Term: 1}}
			must(t, l.write(raftpb.Update{Term: 1, Vote: 3, EntriesToSave: entries}))
			s := c.snapshot
			s.Filepath = "/snapshot"
			file, err := l.files.Create(s.Filepath)
			must(t, err)
			must(t, file.Close())
			must(t, l.saveSnapshot(s))

			// An entry that is acknowledged after the first recovery must survive the second.
			want := raftio.RaftState{State: raftpb.State{Term: s.Term, Vote: c.vote, Commit: s.Index}, FirstIndex: s.Index + 1, EntryCount: c.kept}
			for range 2 {
				must(t, d.Crash())
				l = open()
				if got, err := l.ReadRaftState(shardID, 1, s.Index); got != want || err != nil {
					t.Fatalf("got %+v, %v, want %+v", got, err, want)
				}
				must(t, l.write(raftpb.Update{EntriesToSave: []raftpb.Entry{{Index: want.FirstIndex + want.EntryCount, Term: s.Term}}}))
				want.EntryCount++
			}
		})
	}
}
