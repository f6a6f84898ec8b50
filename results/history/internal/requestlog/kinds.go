package requestlog

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"nines/bench"
	"nines/internal/humanize"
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

// isRequest reports whether the operation has rows that count as requests.
func (o *operation) isRequest() bool { return o.label.rows > 0 && !o.label.silent && !o.label.repeats }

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
		key.method = cmp.Or(key.method, k.methodIn(key.label.name))
		k.operations = append(k.operations, operation{operationKey: key})
	}
	return index
}

// methodIn returns the method with which a label starts, as in "POST /orders", or "". In other than upper case it must
// precede a URL, because "Select flight" is prose. So is a label with methods of both kinds, such as GET_OR_INSERT.
func (k *kinds) methodIn(label string) string {
	words := strings.FieldsFunc(label, func(r rune) bool { return !unicode.IsLetter(r) })
	if len(words) == 0 || !strings.HasPrefix(label, words[0]) {
		return ""
	}
	method := strings.ToUpper(words[0])
	kind, known := k.known[method]
	if !known {
		return ""
	}
	rest := strings.TrimSpace(label[len(words[0]):])
	if _, isURL := withoutIDs(rest); isURL && !strings.Contains(rest, " ") {
		return method
	}
	contradicts := func(word string) bool {
		other, known := k.known[word]
		return known && other != kind
	}
	if words[0] != method || slices.ContainsFunc(words, contradicts) {
		return ""
	}
	return method
}

// settleKinds gives each operation its kind, and lists the kinds unless the methods make them evident.
func (l *Log) settleKinds() error {
	k := &l.kinds
	names := map[bench.Kind][]string{}
	stated := k.statements()
	for i := range k.operations {
		o := &k.operations[i]
		if !o.isRequest() {
			continue
		}
		shown, err := l.settleKind(o, stated)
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
	l.noteConflicts(stated)
	taken := fmt.Sprintf("taken as reads: %s; taken as writes: %s", list(bench.Read), list(bench.Write))
	switch {
	case l.Guessed != nil:
		l.note("the log does not say which requests write; %s; to set that, %s", taken, l.howToSetKinds())
	case k.reads != nil || k.writes != nil:
		l.note("%s", taken)
	}
	return cmp.Or(k.checkMatched("--reads", k.reads), k.checkMatched("--writes", k.writes))
}

// howToSetKinds returns the advice for a log in which some kinds are guesses.
func (l *Log) howToSetKinds() string {
	if l.format.Name == mappedCSV && slices.Equal(l.Guessed, []string{""}) {
		return "add method=COLUMN or label=COLUMN to --columns, or pass '*' to --reads or --writes"
	}
	return "pass methods or labels to --reads and --writes, or '*' for all"
}

// settleKind sets the kind of an operation, and returns how a note refers to it.
func (l *Log) settleKind(o *operation, stated *statements) (shown string, err error) {
	name := o.name()
	usual, known := l.kinds.known[strings.ToUpper(o.method)]
	decision, err := stated.decide(o)
	switch {
	case err != nil:
		return "", err
	case decision.stated:
		o.kind = decision.kind
	case known:
		o.kind = usual
	default:
		o.kind = l.guessKind(o)
	}
	overridden := known && o.kind != usual
	if overridden || decision.ambiguous { // other requests with this method may have another kind
		name = cmp.Or(o.label.name, name)
	}
	shown = quotedName(name)
	evident := decision.stated || known
	if decision.ambiguous || !evident {
		if !slices.Contains(l.Guessed, name) {
			l.Guessed = append(l.Guessed, name)
		}
		o.guess = uint64(slices.Index(l.Guessed, name) + 1)
		shown += " (a guess)"
	}
	return shown, nil
}

func quotedName(name string) string {
	if name == "" {
		return "the unnamed requests"
	}
	return strconv.Quote(name)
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
