// Package native reads the arguments, environment variables and configuration files that users
// give a server, each in the product's own format.
//
// Users bring production configurations, which name production addresses, directories and
// scripts. A [Format] removes the options that nines must control and reports them. It also
// reports the options that nines has a named setting for, so that results describe what really ran.
//
// Text such as a log format is kept, and so are search paths. Plugins of MySQL and MariaDB are kept unless their
// settings are controlled. Their binary log moves to the node's directory, and Patroni's dynamic settings move to
// bootstrap.dcs. PostgreSQL does not start without its preloaded libraries and its locales, so those that this machine
// lacks are removed and listed. For Patroni's initdb, the locale C replaces a missing one.
//
// In the options of a system file, the flag --set name=value is also the option set.name. The syntaxes have these
// rules:
//
//   - ini: sections are kept, and are not part of the names.
//   - yaml: the text may also be JSON.
//   - mysql: prefixes such as loose- and abbreviations are recognized. The arguments become the last lines of the
//     configuration. Includes and the groups of other tools are removed. Each pair in wsrep_provider_options is an
//     option.
//   - rabbitmq: in arguments and in variables with Erlang flags, -APP NAME VALUE is the option APP.NAME, or NAME for
//     rabbit. Flags that begin with + are kept, and all others are removed.
//
// Names ignore case, and treat - as _. A controlled net.tls includes net.tls.mode. In the lists of controlled and
// allowed options, name=value matches only that value. The values on, true, yes, 1 and a missing value count as equal,
// and so do their opposites. A rule that weakens guarantees never raises one, and "reads: none" also turns off the
// guarantee of writes.
//
// This package is an implementation detail of nines.
package native

import (
	"fmt"
	"slices"
	"strings"

	"nines/adapters/host"
)

// A Format describes how one product is configured.
type Format struct {
	// Processes are the names of the processes of a node, the main process first.
	Processes []string
	resolve   func(r *Result, given map[string]string) error
}

// Result is what remains of the user's overrides.
type Result struct {
	// Overrides maps each process name to its overrides, in the form that the server's package expects.
	Overrides map[string]host.Override
	// Settings are the named settings that the overrides imply.
	Settings map[string]string
	// Ignored lists the options that were removed because nines controls them.
	Ignored []string
	// Options holds the remaining options of the process that stores the data, with values in lower case.
	Options map[string]string
}

// record adds options to r.Options. A later one takes precedence.
func (r *Result) record(options ...option) {
	for _, o := range options {
		r.Options[o.name] = strings.ToLower(unquote(o.value))
	}
}

// Resolve parses the user's overrides. given holds the system's named settings.
func (f *Format) Resolve(given map[string]string, overrides map[string]host.Override) (Result, error) {
	r := Result{Overrides: make(map[string]host.Override), Settings: make(map[string]string), Options: make(map[string]string)}
	newlines := strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n")
	for process, o := range overrides {
		o.Config = newlines.Replace(o.Config)
		r.Overrides[process] = o
	}
	if err := f.resolve(&r, given); err != nil {
		return Result{}, err
	}
	slices.Sort(r.Ignored)
	r.Ignored = slices.Compact(r.Ignored)
	return r, nil
}

// An option is a name with its value, from a command line or a configuration file.
type option struct {
	name, value string
	words       []string // as written on a command line
}

// flags groups a command line into options. A word without a leading hyphen is a value of the
// flag before it.
func flags(args []string) ([]option, error) {
	var all []option
	for _, word := range args {
		name := strings.TrimLeft(word, "-")
		switch {
		case name != word && name != "" && (name[0] < '0' || name[0] > '9'):
			o := option{name: name, words: []string{word}}
			if i := strings.IndexAny(name, "= "); i >= 0 {
				o.name, o.value = name[:i], name[i+1:]
			}
			if o.name == "" || strings.Contains(o.name, "\n") {
				return nil, fmt.Errorf("args: %q has no valid name: want a list such as [--name=value]", word)
			}
			all = append(all, o)
		case len(all) == 0:
			return nil, fmt.Errorf("args: %q is not a flag: want a list such as [--name=value]", word)
		default:
			o := &all[len(all)-1]
			o.value, o.words = strings.TrimSpace(o.value+" "+word), append(o.words, word)
		}
	}
	return all, nil
}

// keepFlags returns the options of a command line that nines does not control.
func (r *Result) keepFlags(controlled patterns, args []string) ([]option, error) {
	all, err := flags(args)
	return slices.DeleteFunc(all, func(o option) bool { return r.ignore(controlled, o.name, o.value) }), err
}

func commandLine(options []option) (args []string) {
	for _, o := range options {
		args = append(args, o.words...)
	}
	return args
}
