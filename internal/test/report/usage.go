package report

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A phase is a part of the work of go test.
type phase string

const (
	compiling phase = "compile"
	linking   phase = "link"
	running   phase = "run"
)

// A usage is the CPU time of one process that the go command started.
type usage struct {
	Phase   phase
	Package string // the go command's description of the package, or the directory of a test that ran
	CPU     time.Duration
}

// libraries stands for all packages of other modules, including the standard library.
const libraries = "(libraries)"

// A packageUsage is the CPU time that was spent on a package and its tests.
type packageUsage struct {
	name               string
	compile, link, run time.Duration
}

func (p *packageUsage) total() time.Duration { return p.compile + p.link + p.run }

func (p *packageUsage) add(other packageUsage) {
	p.compile += other.compile
	p.link += other.link
	p.run += other.run
}

func readUsages(path string) (all []usage, err error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) { // no step ran tests, or all results were cached
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	for d := json.NewDecoder(f); d.More(); {
		var u usage
		if err := d.Decode(&u); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		all = append(all, u)
	}
	return all, nil
}

// usageByPackage adds up the CPU time of each package, and returns the most expensive first.
func usageByPackage(usages []usage, m Module) (all []packageUsage) {
	index := map[string]int{}
	for _, u := range usages {
		name := u.owner(m)
		if _, seen := index[name]; !seen {
			index[name] = len(all)
			all = append(all, packageUsage{name: name})
		}
		switch p := &all[index[name]]; u.Phase {
		case compiling:
			p.compile += u.CPU
		case linking:
			p.link += u.CPU
		case running:
			p.run += u.CPU
		}
	}
	slices.SortStableFunc(all, func(a, b packageUsage) int { return cmp.Compare(b.total(), a.total()) })
	return all
}

// owner returns the directory of the package that has caused a usage. The go command describes the test binary
// of p as "p.test", and a package q that it compiles only for that binary as "q [p.test]".
func (u usage) owner(m Module) string {
	if u.Phase == running {
		return filepath.ToSlash(strings.TrimPrefix(u.Package, m.Dir+string(filepath.Separator)))
	}
	path := u.Package
	if _, binary, isForTest := strings.Cut(path, " ["); isForTest {
		path = strings.TrimSuffix(binary, "]")
	}
	dir, isOurs := strings.CutPrefix(strings.TrimSuffix(path, ".test"), m.Path+"/")
	if !isOurs {
		return libraries
	}
	return dir
}

func printUsage(out io.Writer, all []packageUsage) {
	const packagesShown = 12
	if len(all) == 0 {
		return
	}
	row := func(p packageUsage) {
		fmt.Fprintf(out, "%6.0f s  %6.0f s  %6.0f s  %6.0f s  %s\n",
			p.total().Seconds(), p.compile.Seconds(), p.link.Seconds(), p.run.Seconds(), p.name)
	}
	fmt.Fprintf(out, "\n%8s  %8s  %8s  %8s  %s\n", "CPU time", "Compile", "Link", "Run", "Package")
	others := packageUsage{name: fmt.Sprintf("(%d other packages)", len(all)-packagesShown)}
	total := packageUsage{name: "total"}
	for i, p := range all {
		total.add(p)
		if i < packagesShown {
			row(p)
		} else {
			others.add(p)
		}
	}
	if len(all) > packagesShown {
		row(others)
	}
	row(total)
}
