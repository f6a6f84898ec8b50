package patroni

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/internal/command"
)

// Programs holds the paths of the binaries that a trial runs.
type Programs struct {
	Patroni, Etcd string
	Postgres      string // the directory of PostgreSQL's binaries

	HAProxy, PgBouncer string // set only if the route uses them
}

// packageDirs are the globs for PostgreSQL's binaries outside the PATH, as installed by Debian and
// Ubuntu, and by PostgreSQL's own RPM packages.
const packageDirs = "/usr/lib/postgresql/*/bin /usr/pgsql-*/bin"

// Find locates the binaries, including those of the route. The error names all missing binaries and
// their packages.
func (c Config) Find() (p Programs, err error) {
	var missing, packages []string
	lacks := func(program, of string) {
		missing, packages = append(missing, program), append(packages, of)
	}
	onPath := func(program, of string) string {
		found, none := route.Find(program)
		if none != nil {
			lacks(program, of)
		}
		return found
	}
	named := func(setting, at, program, of string) string {
		if at == "" {
			return onPath(program, of)
		}
		found, wrong := host.Program(at, program)
		if wrong != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", setting, wrong))
		}
		return found
	}
	p.Patroni = named("binary", c.Patroni, "patroni", "patroni")
	switch p.Postgres = c.postgres(); {
	case p.Postgres == "" && isDirectory(c.PostgreSQL):
		err = errors.Join(err, fmt.Errorf("postgresql: %s lacks some of %s", c.PostgreSQL, needed))
	case p.Postgres == "":
		lacks(strings.TrimSpace("postgres "+c.PostgreSQL), strings.TrimSuffix("postgresql-"+c.PostgreSQL, "-"))
	}
	p.Etcd = named("etcd", c.Etcd, "etcd", "etcd-server")
	if c.Route == route.HAProxy || c.Route == route.PgBouncer {
		p.HAProxy = onPath("haproxy", "haproxy")
	}
	if c.Route == route.PgBouncer {
		p.PgBouncer = onPath("pgbouncer", "pgbouncer")
	}
	onPath("unshare", "util-linux") // see [host.AsUser]
	if len(missing) > 0 {
		err = errors.Join(err, &missingError{missing, packages})
	}
	return p, err
}

// A missingError names binaries that are not installed. It matches [fs.ErrNotExist], like the error for a wrong path.
type missingError struct{ binaries, packages []string }

func (e *missingError) Error() string {
	return fmt.Sprintf("this machine lacks %s (Debian: apt-get install %s)", strings.Join(e.binaries, ", "), strings.Join(e.packages, " "))
}

func (*missingError) Is(target error) bool { return target == fs.ErrNotExist }

// postgres returns a directory with all of PostgreSQL's binaries, or "" if there is none. It uses the
// configured directory if there is one. Otherwise it tries the PATH and then the packages from newest to
// oldest, restricted to the configured release.
func (c Config) postgres() string {
	if isDirectory(c.PostgreSQL) {
		dir, err := filepath.Abs(c.PostgreSQL)
		for _, dir := range []string{dir, filepath.Join(dir, "bin")} {
			if err == nil && complete(dir) {
				return dir
			}
		}
		return ""
	}
	var dirs []string
	for pattern := range strings.FieldsSeq(packageDirs) {
		some, _ := filepath.Glob(pattern) // the pattern is valid
		dirs = append(dirs, some...)
	}
	slices.SortFunc(dirs, func(a, b string) int { return cmp.Compare(releaseNumber(b), releaseNumber(a)) })
	if path, err := exec.LookPath("postgres"); err == nil {
		if path, err = filepath.EvalSymlinks(path); err == nil {
			dirs = slices.Insert(dirs, 0, filepath.Dir(path))
		}
	}
	for _, dir := range dirs {
		if complete(dir) && (c.PostgreSQL == "" || isRelease(dir, c.PostgreSQL)) {
			return dir
		}
	}
	return ""
}

// isDirectory reports whether the setting postgresql is a path rather than a release.
func isDirectory(text string) bool { return strings.ContainsRune(text, filepath.Separator) }

const needed = "postgres, initdb, psql, pg_basebackup, pg_rewind"

func complete(dir string) bool {
	for name := range strings.SplitSeq(needed, ", ") {
		if _, err := exec.LookPath(filepath.Join(dir, name)); err != nil {
			return false
		}
	}
	return true
}

// release matches PostgreSQL releases such as 18, 9.6 and 19beta1.
var release = regexp.MustCompile(`^\d+(\.\d+)*((beta|rc)\d+|devel)?$`)

// releaseNumber returns the release in a package directory such as /usr/lib/postgresql/15/bin.
func releaseNumber(dir string) float64 {
	name := filepath.Base(filepath.Dir(dir))
	n, _ := strconv.ParseFloat(name[strings.LastIndex(name, "-")+1:], 64) // 0 on failure, which sorts as the oldest
	return n
}

// isRelease reports whether the binaries in dir belong to a release. Both 15.18 and 15beta1 belong to
// 15.
func isRelease(dir, release string) bool {
	v, err := versionOf(dir)
	rest, of := strings.CutPrefix(v, release)
	return err == nil && of && (rest == "" || !unicode.IsDigit(rune(rest[0])))
}

var version = regexp.MustCompile(`\d+[.\w]*`)

// versionOf returns the version of the postgres binary in dir.
func versionOf(dir string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	out, err := command.Probe(ctx, []string{filepath.Join(dir, "postgres"), "--version"})
	if err != nil {
		return "", fmt.Errorf("query the version of PostgreSQL: %w", err)
	}
	return version.FindString(string(out)), nil
}

// Settle parses the settings, locates the binaries, and stores the exact version of PostgreSQL in
// settings.
func Settle(settings map[string]string) (Config, error) {
	c, err := Parse(settings)
	if err != nil {
		return c, err
	}
	if c.Programs, err = c.Find(); err != nil {
		return c, err
	}
	settings["postgresql"], err = versionOf(c.Postgres)
	return c, err
}
