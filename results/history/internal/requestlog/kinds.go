package requestlog

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/bench"
	"nines/internal/base/humanize"
)

const (
	// The methods whose kind is not a guess: those of HTTP, SQL and YCSB, and other names that have only one meaning.
	knownReads  = "GET HEAD OPTIONS TRACE QUERY SEARCH READ BATCH_READ SCAN SELECT STAT LIST RANGE FIND EXISTS MGET HGET"
	knownWrites = "POST PUT PATCH DELETE WRITE INSERT UPDATE UPSERT BATCH_INSERT BATCH_UPDATE BATCH_DELETE SET MSET HSET DEL"

	// maxOperations limits the pairs of a method and a label. Further unknown methods share otherMethods.
	maxOperations = 10 * maxLabels
	otherMethods  = "(other methods)"
	// listedOperations limits the names in a message.
	listedOperations = 20
)

// kinds decides which requests of a log are reads, and which are writes.
type kinds struct {
	reads, writes []pattern // what the user stated
	known         map[string]bench.Kind
	operations    []operation
	indexes       map[operationKey]uint64
}

type operationKey struct {
	method string
	label  *label
}

// An operation stands for the requests with the same method and label.
type operation struct {
	operationKey
	kind  bench.Kind
	guess uint64 // its position in [Log].Guessed, from 1, or 0 if its kind is known
}

// name returns the method or else the label. It returns "" if the requests may have nothing in common.
func (o *operation) name() string {
	name := cmp.Or(printable(o.method), o.label.name)
	if name == otherLabels || name == otherMethods {
		return ""
	}
	return name
}

func newKinds(s Selection) kinds {
	k := kinds{reads: anyCase(s.Reads), writes: anyCase(s.Writes), known: map[string]bench.Kind{}, indexes: map[operationKey]uint64{}}
	for kind, methods := range map[bench.Kind]string{bench.Read: knownReads, bench.Write: knownWrites} {
		for method := range strings.FieldsSeq(methods) {
			k.known[method] = kind
		}
	}
	return k
}

func anyCase(texts []string) []pattern {
	all := compile(texts)
	for i := range all {
		all[i].regexp = regexp.MustCompile("(?i)" + all[i].regexp.String())
	}
	return all
}

// indexOf returns the index of a request's operation, which it adds if it is new.
func (k *kinds) indexOf(r request) uint64 {
	key := operationKey{r.method, r.label}
	index, found := k.indexes[key]
	if !found && len(k.operations) >= maxOperations {
		key.method = strings.ToUpper(key.method)
		if _, known := k.known[key.method]; !known {
			key.method = otherMethods
		}
		index, found = k.indexes[key]
	}
	if !found {
		index = uint64(len(k.operations))
		k.indexes[key] = index
		k.operations = append(k.operations, operation{operationKey: key})
	}
	return index
}

// longestMatch returns the length of the longest pattern that names an operation, without its wildcards, or -1.
func longestMatch(patterns []pattern, o *operation) int {
	url := strings.TrimPrefix(o.label.name, strings.ToUpper(o.method)+" ")
	longest := -1
	for i := range patterns {
		if matchAny(patterns[i:i+1], o.method, o.label.name, url) {
			longest = max(longest, len(strings.ReplaceAll(patterns[i].text, "*", "")))
		}
	}
	return longest
}

// settleKinds gives each operation its kind, and lists the kinds unless the methods make them evident.
func (l *Log) settleKinds() error {
	k := &l.kinds
	names := map[bench.Kind][]string{}
	for i := range k.operations {
		o := &k.operations[i]
		if o.label.rows == 0 || o.label.silent || o.label.repeats { // its rows are not requests
			continue
		}
		shown, err := l.settleKind(o)
		if err != nil {
			return err
		}
		if !slices.Contains(names[o.kind], shown) {
			names[o.kind] = append(names[o.kind], shown)
		}
	}
	list := func(kind bench.Kind) string {
		if names[kind] == nil {
			return "none"
		}
		return humanize.Some(names[kind], listedOperations)
	}
	taken := fmt.Sprintf("taken as reads: %s; taken as writes: %s", list(bench.Read), list(bench.Write))
	switch {
	case l.Guessed != nil:
		l.note("the log does not say which requests write; %s; to set that, pass methods or labels to --reads and --writes, or '*' for all", taken)
	case k.reads != nil || k.writes != nil:
		l.note("%s", taken)
	}
	return cmp.Or(k.checkMatched("--reads", k.reads), k.checkMatched("--writes", k.writes))
}

// settleKind sets the kind of an operation, and returns how a note refers to it.
func (l *Log) settleKind(o *operation) (shown string, err error) {
	name := o.name()
	shown = strconv.Quote(name)
	if name == "" {
		shown = "the unnamed requests"
	}
	read := longestMatch(l.kinds.reads, o)
	write := longestMatch(l.kinds.writes, o)
	usual, known := l.kinds.known[strings.ToUpper(o.method)]
	switch {
	case read > write:
		o.kind = bench.Read
	case write > read:
		o.kind = bench.Write
	case read >= 0:
		return "", fmt.Errorf("--reads and --writes both match %s: remove one of the names, or make one more specific", shown)
	case known:
		o.kind = usual
	default:
		o.kind = l.guessKind(o)
		if !slices.Contains(l.Guessed, name) {
			l.Guessed = append(l.Guessed, name)
		}
		o.guess = uint64(slices.Index(l.Guessed, name) + 1)
		shown += " (a guess)"
	}
	if known && o.kind != usual && o.label.name != "" { // other requests with this method may keep their kind
		shown = strconv.Quote(o.label.name)
	}
	return shown, nil
}

// guessKind takes an unknown method for a write, and a request without a method for a read. The only script of a
// pgbench log writes, as the default script does.
func (l *Log) guessKind(o *operation) bench.Kind {
	onlyScript := l.format.Name == Pgbench && len(l.labels.selected) == 1
	if o.method != "" || onlyScript {
		return bench.Write
	}
	return bench.Read
}

// checkMatched returns an error for a pattern that names no operation.
func (k *kinds) checkMatched(flag string, patterns []pattern) error {
	at := slices.IndexFunc(patterns, func(p pattern) bool { return !p.matched })
	if at < 0 {
		return nil
	}
	var names []string
	for _, o := range k.operations {
		for _, name := range []string{printable(o.method), o.label.name} {
			if quoted := strconv.Quote(name); name != "" && !slices.Contains(names, quoted) {
				names = append(names, quoted)
			}
		}
	}
	if names == nil {
		return fmt.Errorf("%s: the log has no methods or labels: pass '*' for all requests, or name their column with --columns, as in method=op", flag)
	}
	return fmt.Errorf("%s: no method or label matches %q: the selected requests have %s", flag, patterns[at].text, humanize.Some(names, listedOperations))
}
