package compare

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/analysis/compare"
	"nines/analysis/report"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/results"
)

// sideBySide writes and prints one report of all runs, and returns the status of the worst.
func (c *Command) sideBySide(t console.Terminal, runs []compare.Run) (status error) {
	for i, run := range runs {
		if at := slices.IndexFunc(c.Dirs[:i], func(dir string) bool { return sameFile(dir, run.Dir) }); at >= 0 {
			return exit.BadInput(fmt.Errorf("%s and %s are the same directory: name each run once", c.Dirs[at], run.Dir))
		}
		status = exit.Worse(status, exit.OfRun(run.Stored, run.Summaries()))
	}
	all := report.NewSideBySide(runs)
	path, err := c.writeSideBySide(all)
	if err != nil {
		return exit.BadInput(fmt.Errorf("%w: name another file with --out", err))
	}
	return cmp.Or(c.printSideBySide(t.Out, all, path), status)
}

func (c *Command) printSideBySide(w io.Writer, all report.SideBySide, path string) error {
	if c.Markdown {
		text, err := all.Markdown()
		if err == nil {
			_, err = w.Write(text)
		}
		return err
	}
	if c.Tables {
		if err := all.Tables(w, console.Width(w)); err != nil {
			return err
		}
	}
	return all.Ending(console.Styled(w), console.ReportView(w, report.Place{Name: "Report", Path: path}))
}

// writeSideBySide writes the file of --out, or else a new page unless Markdown is printed. It changes none of the runs,
// and replaces no file but an earlier report of this kind.
func (c *Command) writeSideBySide(all report.SideBySide) (path string, err error) {
	if path = c.Out; path == "" && c.Markdown {
		return "", nil
	}
	for n := 1; path == ""; n++ {
		name := strings.Replace(fmt.Sprintf("comparison-%d.html", n), "-1.", ".", 1)
		if _, err := os.Lstat(name); err != nil {
			path = name
		}
	}
	if info, err := os.Lstat(path); err == nil && !(info.Mode().IsRegular() && isSideBySide(path)) {
		return "", fmt.Errorf("%s exists, and is not a report of runs side by side", path)
	}
	// The system resolves the parents, so that no symbolic link hides one.
	for dir := filepath.Dir(path); ; dir += "/.." {
		if at := slices.IndexFunc(c.Dirs, func(run string) bool { return sameFile(run, dir) }); at >= 0 {
			return "", fmt.Errorf("%s would be inside the results directory %s", path, c.Dirs[at])
		}
		if _, err := os.Stat(dir); err != nil || sameFile(dir, dir+"/..") {
			break
		}
	}
	render := all.Page
	if c.writesMarkdown() {
		render = all.Markdown
	}
	data, err := render()
	if err != nil {
		return "", err
	}
	return path, results.WriteBytes(path, data)
}

// isSideBySide reports whether a file begins with the title of such a report.
func isSideBySide(path string) bool {
	old, _ := os.ReadFile(path) // an unreadable file is not replaced
	return bytes.Contains(old[:min(len(old), 1024)], []byte(report.SideBySideTitle))
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}
