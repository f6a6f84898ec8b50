package cmd

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"nines/cmd/internal/exit"
	"nines/internal/environ"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
)

// TestScript runs the scripts in testdata/script, each in an empty directory. $TESTDATA is the directory
// testdata. The scripts have the commands of package testscript, and these:
//
//	nines ARGS         runs nines, which must exit with code 0
//	exits CODE ARGS    runs nines, which must exit with that code
//	refuses ARGS       runs nines, which must exit with code 2, print no result and create no file; its
//	                   error is compared with the script's golden file
//	golden FILE [NAME] compares stdout, stderr or a file with the script's golden file, under the name of
//	                   the last command line
//	words FILE [NAME]  is golden for output with measured values, which it masks
//	slow               skips the script as [testenv.Slow] does
func TestScript(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: starts many processes")
	}
	t.Parallel()
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	testdata, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: filepath.Join(testdata, "script"),
		Setup: func(env *testscript.Env) error {
			t := env.T().(testing.TB)
			env.Setenv("TESTDATA", testdata)
			env.Setenv(environ.NoPNG, os.Getenv(environ.NoPNG))
			env.Setenv("GOGC", os.Getenv("GOGC"))
			env.Values[scriptKey{}] = &script{
				t:        t,
				binary:   binary,
				messages: sync.OnceValue(func() *golden.Messages { return golden.Open(t) }),
				paths:    strings.NewReplacer(env.WorkDir, "$WORK", testdata, "$TESTDATA"),
			}
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"nines":   scriptCommand((*script).nines),
			"exits":   scriptCommand((*script).exits),
			"refuses": scriptCommand((*script).refuses),
			"golden":  scriptCommand((*script).golden),
			"words":   scriptCommand((*script).words),
			"slow":    func(ts *testscript.TestScript, _ bool, _ []string) { testenv.Slow(ts.Value(scriptKey{}).(*script).t) },
		},
	})
}

// scriptKey is the key of a script's state among its values.
type scriptKey struct{}

// A script is the state of one script.
type script struct {
	t        testing.TB
	binary   string
	messages func() *golden.Messages
	paths    *strings.Replacer // masks the directories that differ between runs
	last     string            // the last command line
}

func scriptCommand(command func(*script, *testscript.TestScript, []string)) func(*testscript.TestScript, bool, []string) {
	return func(ts *testscript.TestScript, negated bool, args []string) {
		if negated || len(args) == 0 {
			ts.Fatalf("this command needs arguments, and cannot be negated")
		}
		command(ts.Value(scriptKey{}).(*script), ts, args)
	}
}

func (s *script) nines(ts *testscript.TestScript, args []string) {
	s.run(ts, exit.OK, args)
}

func (s *script) exits(ts *testscript.TestScript, args []string) {
	code, err := strconv.Atoi(args[0])
	ts.Check(err)
	s.run(ts, code, args[1:])
}

func (s *script) refuses(ts *testscript.TestScript, args []string) {
	before := scriptFiles(ts)
	s.run(ts, exit.Usage, args)
	if ts.ReadFile("stdout") != "" {
		ts.Fatalf("nines printed a result in spite of its error")
	}
	if after := scriptFiles(ts); !slices.Equal(before, after) {
		ts.Fatalf("the files were %q, and are now %q", before, after)
	}
	s.golden(ts, []string{"stderr"})
}

func (s *script) golden(ts *testscript.TestScript, args []string) {
	s.messages().Check(s.t, s.messageName(args), s.paths.Replace(ts.ReadFile(args[0])))
}

func (s *script) words(ts *testscript.TestScript, args []string) {
	s.messages().Check(s.t, s.messageName(args), golden.Words(s.paths.Replace(ts.ReadFile(args[0]))))
}

func (s *script) messageName(args []string) string {
	return s.last + " (" + strings.Join(args, ", ") + ")"
}

func (s *script) run(ts *testscript.TestScript, want int, args []string) {
	s.last = s.paths.Replace("nines " + strings.Join(args, " "))
	code := exit.OK
	err := ts.Exec(s.binary, args...)
	if exited, ok := errors.AsType[*exec.ExitError](err); ok {
		code = exited.ExitCode()
	} else {
		ts.Check(err)
	}
	if code != want {
		ts.Fatalf("exit code %d, want %d", code, want)
	}
	wantOwnFlags(s.t, args, code, ts.ReadFile("stdout")+"\n\n"+ts.ReadFile("stderr"))
}

// scriptFiles lists the files and directories of a script.
func scriptFiles(ts *testscript.TestScript) (paths []string) {
	ts.Check(filepath.WalkDir(ts.Getenv("WORK"), func(path string, _ fs.DirEntry, err error) error {
		paths = append(paths, path)
		return err
	}))
	return paths
}
