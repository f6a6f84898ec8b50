package native

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// FindPostgres returns the directory of the PostgreSQL binaries that a system's settings select, or "".
type FindPostgres func(settings map[string]string) string

// An installation is the PostgreSQL of this machine, which does not start if it lacks a library or a locale.
type installation struct {
	libdir     func() string     // the value of $libdir, or "" if it is unknown
	searchPath string            // dynamic_library_path
	env        map[string]string // the user's variables for the server
}

func newInstallation(find FindPostgres, settings, env map[string]string) installation {
	return installation{libdir: sync.OnceValue(func() string { return libdirOf(find(settings)) }), env: env}
}

// libdirOf finds $libdir by a library that every installation has. Packages often come without pg_config.
func libdirOf(binaries string) string {
	postgres, err := filepath.EvalSymlinks(filepath.Join(binaries, "postgres"))
	if binaries == "" || err != nil {
		return ""
	}
	for _, layout := range []string{"lib", "lib64", "lib/postgresql", "lib64/postgresql", "lib64/pgsql"} {
		dir := filepath.Join(filepath.Dir(postgres), "..", layout)
		if exists(filepath.Join(dir, "plpgsql.so")) {
			return dir
		}
	}
	return ""
}

const (
	preloadOptions patterns = `shared_preload_libraries session_preload_libraries local_preload_libraries`
	localeOptions  patterns = `lc_* bootstrap.initdb.locale bootstrap.initdb.lc-*`
)

// keepInstalled returns the value of an option without the libraries that are missing, and false if the option names a
// missing locale. It records both.
func (r *Result) keepInstalled(in installation, name, value string) (string, bool) {
	if localeOptions.match(name) && in.lacksLocale(value) {
		r.Ignored = append(r.Ignored, fmt.Sprintf("%s (this machine lacks the locale %s)", name, value))
		return "", false
	}
	if !preloadOptions.match(name) {
		return value, true
	}
	var kept []string
	for item := range strings.SplitSeq(value, ",") {
		library := unquote(strings.TrimSpace(item))
		if library != "" && in.lacksLibrary(name, library) {
			r.Ignored = append(r.Ignored, fmt.Sprintf("%s in %s (this machine lacks the library)", library, name))
		} else {
			kept = append(kept, item)
		}
	}
	return strings.TrimSpace(strings.Join(kept, ",")), true
}

// lacksLibrary searches as https://www.postgresql.org/docs/current/runtime-config-client.html describes.
func (in installation) lacksLibrary(option, library string) bool {
	var paths []string
	switch {
	case in.libdir() == "":
		return false
	case strings.Contains(library, "/"):
		paths = []string{library}
	case option == "local_preload_libraries":
		paths = []string{"$libdir/plugins/" + library}
	default:
		for _, dir := range filepath.SplitList(cmp.Or(in.searchPath, "$libdir")) {
			paths = append(paths, dir+"/"+library)
		}
	}
	return !slices.ContainsFunc(paths, func(path string) bool { return !isMissing(strings.Replace(path, "$libdir", in.libdir(), 1)) })
}

// lacksLocale has the C library try a locale, because it accepts many spellings. Without the locale command, every
// locale counts as installed.
func (in installation) lacksLocale(locale string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, "locale", "charmap")
	cmd.Env = []string{"LC_ALL=" + locale, "LOCPATH=" + in.env["LOCPATH"], "LOCALE_ARCHIVE=" + cmp.Or(in.env["LOCALE_ARCHIVE"], os.Getenv("LOCALE_ARCHIVE"))}
	out, _ := cmd.CombinedOutput() // the exit code is 0 in either case
	return bytes.Contains(out, []byte("Cannot set LC_"))
}

// keepInstalledParameters applies [Result.keepInstalled] to a list of parameters.
func (r *Result) keepInstalledParameters(in installation, all []option) (kept []option) {
	for _, p := range all {
		if p.name == "dynamic_library_path" {
			in.searchPath = p.value
		}
	}
	for _, p := range all {
		if value, ok := r.keepInstalled(in, p.name, p.value); ok {
			p.value = value
			kept = append(kept, p)
		}
	}
	return kept
}

// keepInstalledFields applies [Result.keepInstalled] to the parameters and the initdb options of Patroni.
func (r *Result) keepInstalledFields(in installation, fields map[string]any) {
	bootstrap := section(fields, "bootstrap")
	dynamic := section(bootstrap, "dcs", "postgresql")
	in.searchPath = scalar(section(dynamic, "parameters")["dynamic_library_path"], ":")
	for _, postgres := range []map[string]any{section(fields, "postgresql"), dynamic} {
		for name, value := range postgres {
			if parameters, ok := value.(map[string]any); ok && strings.HasPrefix(name, "parameters") {
				r.keepInstalledValues(in, parameters)
			}
		}
	}
	options, _ := bootstrap["initdb"].([]any)
	for i, item := range options {
		flag, argument, _ := strings.Cut(scalar(item, ","), "=")
		if _, ok := r.keepInstalled(in, "bootstrap.initdb."+flag, argument); !ok {
			options[i] = map[string]any{flag: "C"} // the environment's locale might not fit the encoding
		}
	}
}

func (r *Result) keepInstalledValues(in installation, parameters map[string]any) {
	for name, value := range parameters {
		given := scalar(value, ",")
		switch kept, ok := r.keepInstalled(in, name, given); {
		case !ok:
			delete(parameters, name)
		case kept != given:
			parameters[name] = kept
		}
	}
}
