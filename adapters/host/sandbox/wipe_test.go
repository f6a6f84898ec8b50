//go:build linux

package sandbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"nines/adapters/host"
	"nines/internal/testenv"
)

// Wipe deletes a node's data and temporary files for good, and nothing that its symbolic links point to.
func TestWipe(t *testing.T) {
	for _, fuse := range []bool{false, true} {
		t.Run(fmt.Sprint("FUSE=", fuse), func(t *testing.T) {
			needsSandbox(t)
			if fuse {
				testenv.Require(t, Disks())
			}
			w := world(2)
			w.Wear = fuse
			s, err := Open(w)
			check(t, err)
			defer func() { check(t, s.Close()) }()
			run := func(script string) {
				t.Helper()
				out, err := output(s, host.Process{Argv: []string{"sh", "-ec", script, s.Dir("n2")}, NonRoot: true})
				if err != nil {
					t.Fatalf("%s: %v: %s", script, err, out)
				}
			}
			kept := filepath.Join(s.Dir("n2"), "kept")
			check(t, os.WriteFile(kept, nil, 0o600))
			run(`mkdir -p data/wal; touch data/wal/0 .hidden "$TMPDIR/old" /dev/shm/old; ln -s "$0" data/link; ln -s "$0" link; chmod 0 data/wal`)
			check(t, errors.Join(s.Force("n1"), s.Wipe("n1")))
			if fuse {
				check(t, s.Lose("n1"))
			}
			run(`[ -z "$(ls -A)" ]; [ ! -e "$TMPDIR/old" ]; [ ! -e /dev/shm/old ]; touch new "$TMPDIR/new"`)

			run(`mv "$TMPDIR" "$TMPDIR.moved"; ln -s "$0" "$TMPDIR"`)
			if s.Wipe("n1") == nil || s.Wipe("..") == nil {
				t.Error("a symbolic link or an unknown node was wiped")
			}
			_, err = os.Stat(kept)
			check(t, err)
		})
	}
}
