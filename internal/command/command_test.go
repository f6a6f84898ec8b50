package command_test

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"nines/internal/command"
	"nines/internal/environ"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestWords(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		text string
		want []string // nil if the text is invalid
	}{
		{text: `kubectl delete  pod n1`, want: []string{"kubectl", "delete", "pod", "n1"}},
		{text: `psql -c "select 1"`, want: []string{"psql", "-c", "select 1"}},
		{text: `sh -c 'echo "$1" | wc' x ''`, want: []string{"sh", "-c", `echo "$1" | wc`, "x", ""}},
		{text: `a\ b "c\"d" "e\f"`, want: []string{"a b", `c"d`, `e\f`}},
		{text: `echo hi | wc`},
		{text: `echo "$HOME"`},
		{text: `echo 'hi`},
		{text: "  "},
	} {
		got, err := command.Words(c.text)
		if !slices.Equal(got, c.want) || (err == nil) != (c.want != nil) {
			t.Errorf("%s: %q, %v; want %q", c.text, got, err, c.want)
		}
		if c.want == nil {
			messages.Error(t, c.text, err)
		}
	}
}

func TestRun(t *testing.T) {
	r, err := command.Run(t.Context(), []string{"sh", "-c", `echo "$A $1"; exit 3`, "x", "n1; false"}, "A=b")
	if err != nil || r.Code != 3 || r.Output != "b n1; false" {
		t.Errorf("%+v, %v", r, err)
	}
	if _, err := command.Run(t.Context(), []string{"/no/such/program"}); err == nil {
		t.Error("a program that is not there has run")
	}
}

// TestTimeout checks that a command's children are killed with it. The child holds a FIFO open, which
// reaches its end when the child has exited.
func TestTimeout(t *testing.T) {
	path := filepath.Join(t.TempDir(), "fifo")
	if _, err := command.Run(t.Context(), []string{"mkfifo", path}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	ended := make(chan error, 1)
	go func() {
		_, err := command.Run(ctx, []string{"sh", "-c", `echo working; (sleep 60; echo survived) > "$0" & wait`, path})
		ended <- err
	}()
	fifo, err := os.Open(path) // blocks until the child has started
	if err != nil {
		t.Fatal(err)
	}
	defer fifo.Close()
	cancel(context.DeadlineExceeded)
	const want = "deadline exceeded: working"
	if err := <-ended; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
	if got, err := io.ReadAll(fifo); err != nil || len(got) > 0 {
		t.Errorf("the child printed %q (%v), want it killed before that", got, err)
	}
}

func TestRunHasTheUsersEnvironment(t *testing.T) {
	name, value, _ := strings.Cut(environ.Trial([]string{"PGHOST=db"})[0], "=")
	t.Setenv(name, value)
	if r, err := command.Run(t.Context(), []string{"printenv", "PGHOST"}); err != nil || r.Output != "db" {
		t.Errorf("PGHOST is %q, %v; want db", r.Output, err)
	}
}
