package history

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/internal/suggest"
)

// A pairing says which nemesis operations inject a fault, and which ones heal it. It maps the :f of each
// injection to those of its healings, of which there may be none.
type pairing map[string][]string

// noNemesis is the value of [Options].Nemesis that ignores the nemesis.
const noNemesis = "none"

var errNoNemesis = errors.New("--nemesis: the file has no operations of Jepsen's :nemesis: remove the flag")

// parsePairing parses [Options].Nemesis. names are the operations of the nemesis.
func parsePairing(text string, names []string) (pairing, error) {
	p := pairing{}
	if text == "" {
		return p, nil
	}
	for pair := range strings.SplitSeq(text, ",") {
		start, end, ok := strings.Cut(pair, "=")
		start, end = strings.Trim(start, " :"), strings.Trim(end, " :")
		if !ok || start == "" || end == "" || start == end {
			return nil, fmt.Errorf("--nemesis: %q is not a pair of two operations: want START=END, as in stop-db=start-db, or %s", pair, noNemesis)
		}
		if len(names) == 0 {
			return nil, errNoNemesis
		}
		for _, name := range []string{start, end} {
			if !slices.Contains(names, name) {
				return nil, fmt.Errorf("--nemesis: %w", suggest.Unknown("nemesis operation", name, names))
			}
		}
		p[start] = append(p[start], end)
	}
	return p, nil
}

// The name of an operation is a verb, with an optional subject before or after it, as in :kill-primary.
var (
	killVerbs    = []string{"kill", "crash", "shutdown", "terminate"}
	restartVerbs = []string{"start", "restart", "recover", "revive"}
	resumeVerbs  = []string{"resume", "unpause", "continue", "unfreeze", "thaw"}
	healVerbs    = []string{"heal", "stop", "rejoin", "reconnect"}

	// healedBy maps each verb that injects a fault to the verbs that heal it. See [nemesisNames.stopsServer]
	// for start and stop, which can do either.
	healedBy = map[string][]string{
		"kill": restartVerbs, "crash": restartVerbs, "shutdown": restartVerbs, "terminate": restartVerbs, "stop": restartVerbs,
		"pause": resumeVerbs, "suspend": resumeVerbs, "freeze": resumeVerbs,
		"partition": healVerbs, "isolate": healVerbs, "disconnect": healVerbs,
		"start": {"stop", "heal", "end"},
	}

	faultSubjects = strings.Fields("fault nemesis chaos partition partitions partitioner split isolation kill killer crash pause clock skew " +
		"delay latency slow loss packet flaky corruption stress")
	serverSubjects = strings.Fields("db database node nodes server servers process service cluster instance leader follower primary primaries " +
		"master replica broker tserver pd kv")
)

// A nemesisName is the :f of a nemesis operation, split into its parts.
type nemesisName struct{ verb, subject string }

func splitNemesisName(f string) nemesisName {
	words := strings.FieldsFunc(f, func(r rune) bool { return r == '-' || r == '_' })
	if len(words) == 0 {
		return nemesisName{}
	}
	injects := func(w string) bool { return healedBy[w] != nil }
	controls := func(w string) bool { // wins over another verb, as in :partition-stop
		return slices.Contains(restartVerbs, w) || slices.Contains(resumeVerbs, w) || slices.Contains(healVerbs, w) || w == "end"
	}
	first, last := words[0], words[len(words)-1]
	if !controls(first) && (controls(last) || !injects(first) && injects(last)) {
		return nemesisName{last, strings.Join(words[:len(words)-1], "-")}
	}
	return nemesisName{first, strings.Join(words[1:], "-")}
}

// nemesisNames says where each name occurs among the operations of the nemesis.
type nemesisNames map[nemesisName]occurrence

type occurrence struct {
	f           string // as written
	first, last int
}

func (all nemesisNames) has(verb, subject string) bool {
	_, ok := all[nemesisName{verb, subject}]
	return ok
}

// stopsServer reports whether :stop-subject injects a fault that :start-subject heals, as for :stop-db,
// rather than the reverse, as for :stop-partition. If the subject does not tell, the first of the two
// injects the fault. By convention a plain :start does, unless :stop comes first and :start last.
func (all nemesisNames) stopsServer(subject string) bool {
	names := func(list []string) bool {
		return slices.ContainsFunc(strings.Split(subject, "-"), func(w string) bool { return slices.Contains(list, w) })
	}
	stop, start := all[nemesisName{"stop", subject}], all[nemesisName{"start", subject}]
	stopsFirst := all.has("stop", subject) && all.has("start", subject) && stop.first < start.first
	switch {
	case subject == "":
		return stopsFirst && stop.last < start.last
	case names(faultSubjects):
		return false
	case names(serverSubjects), all.has("kill", subject), all.has("pause", subject):
		return true
	}
	return stopsFirst
}

// injects reports whether an operation injects a fault.
func (all nemesisNames) injects(n nemesisName) bool {
	switch n.verb {
	case "stop":
		return all.stopsServer(n.subject)
	case "start":
		return !all.stopsServer(n.subject) && (all.has("stop", n.subject) || !all.restarts(n.subject))
	}
	return healedBy[n.verb] != nil
}

// restarts reports whether :start-subject has a server to restart. A plain :start or :start-all restarts
// any server, unless :heal follows it.
func (all nemesisNames) restarts(subject string) bool {
	if slices.ContainsFunc(killVerbs, func(verb string) bool { return all.has(verb, subject) }) {
		return true
	}
	if subject != "" && subject != "all" || all.has("heal", subject) {
		return false
	}
	for n := range all {
		if slices.Contains(killVerbs, n.verb) || n.verb == "stop" && all.stopsServer(n.subject) {
			return true
		}
	}
	return false
}

// infer adds the pairs that follow from the names and the order of the operations. It leaves out the
// operations that p already mentions.
func (p pairing) infer(ops []nemesisOp, names []string) {
	given := map[string]bool{}
	for start, ends := range p {
		given[start] = true
		for _, end := range ends {
			given[end] = true
		}
	}
	all := nemesisNames{}
	for i, op := range ops {
		name := splitNemesisName(op.f)
		at, seen := all[name]
		if !seen {
			at = occurrence{f: op.f, first: i}
		}
		at.last = i
		all[name] = at
	}
	for _, f := range names {
		n := splitNemesisName(f)
		if given[f] || !all.injects(n) {
			continue
		}
		p[f] = nil
		// Without a healing of the same subject, a more general one serves, such as :start for :kill-primary,
		// or :stop-partition for :start-partition-ring.
		kind, _, _ := strings.Cut(n.subject, "-")
		for _, subject := range []string{n.subject, cmp.Or(kind, n.verb), n.verb, "all", ""} {
			for _, verb := range healedBy[n.verb] {
				end := nemesisName{verb, subject}
				taken := subject == "" && all.has("start", "") && all.has("stop", "") && (verb == "start" || verb == "stop")
				if all.has(verb, subject) && (subject == n.subject || !taken && !all.injects(end)) {
					p[f] = append(p[f], all[end].f)
				}
			}
			if p[f] != nil {
				break
			}
		}
	}
}
