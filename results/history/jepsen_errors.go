package history

import (
	"regexp"
	"slices"
	"strings"

	"nines/results/history/internal/edn"
)

// Jepsen's :fail means only that an operation had no effect. Tests use it both for errors and for negative
// responses, and each test has its own names for them. A name counts as a negative response if all its
// words are about the data. Any other word makes it an error, as in :node-not-found, :term-mismatch or
// :pool-exhausted.

// A meaning is what the reason for a :fail says.
type meaning uint8

const (
	isError     meaning = iota
	noReason            // the operation gives none
	otherValue          // a comparison failed
	queueEmpty          // a poll got no element
	noFunds             // a transfer would have overdrawn an account
	maybeAbsent         // something was not found, which need not be the key
	keyAbsent           // the key does not exist
)

// reasonFields are the fields in which tests put the reason for a :fail.
var reasonFields = []string{"error", "exception", "err", "reason", "cause", "message"}

// meaningOfFailure returns what the :fail of an operation says about its reason.
func meaningOfFailure(op *edn.Value, was invoked) meaning {
	for _, field := range reasonFields {
		if v, ok := op.Get(field); ok && v.Kind != edn.Nil {
			return meaningOf(v)
		}
	}
	if v := reasonInValue(op, was); v != nil {
		return meaningOf(v)
	}
	return noReason
}

// reasonInValue returns the reason with which older tests replace the :value of a :fail, or nil.
func reasonInValue(op *edn.Value, was invoked) *edn.Value {
	v, ok := op.Get("value")
	switch {
	case !ok, slices.Contains([]string{"write", "w", enqueue, add}, was.f): // their own value can be a name
		return nil
	case was.f == transfer && v.Sequence(): // [:negative account balance]
		return v
	case was.keyed && v.Sequence() && len(v.Items) == 2:
		v = &v.Items[1]
	}
	if v.Kind != edn.Keyword && v.Kind != edn.String {
		return nil
	}
	return v
}

// The codes of Maelstrom's errors key-does-not-exist, key-already-exists and precondition-failed.
const (
	codeAbsent       = "20"
	codeExists       = "21"
	codePrecondition = "22"
)

// meaningOf interprets a name, a message, a code, a vector that starts with one of them, or a map with one.
func meaningOf(v *edn.Value) meaning {
	switch {
	case v.Kind == edn.Map:
		var parts edn.Value // in the order of a vector such as [20 "not found"]
		for _, field := range []string{"name", "type", "error", "code", "text", "message"} {
			if part, ok := v.Get(field); ok && part.Kind != edn.Nil && !saysNothing(part) {
				parts.Kind, parts.Items = edn.Vector, append(parts.Items, *part)
			}
		}
		return meaningOf(&parts)
	case v.Sequence() && len(v.Items) > 1 && saysNothing(&v.Items[0]): // [:error :not-found]
		return meaningOf(&v.Items[1])
	case v.Sequence() && len(v.Items) > 1 && v.Items[0].Text == codeAbsent && meaningOf(&v.Items[1]) >= maybeAbsent:
		return keyAbsent // other systems have a code 20 too, so its text must agree
	case v.Sequence() && len(v.Items) > 0:
		return meaningOf(&v.Items[0])
	case v.Text == codeAbsent:
		return maybeAbsent
	case v.Text == codeExists || v.Text == codePrecondition:
		return otherValue
	default:
		return meaningOfWords(wordsOf(v))
	}
}

// saysNothing reports whether v is a generic name such as :rpc-error.
func saysNothing(v *edn.Value) bool { return word.MatchString(v.Text) && len(wordsOf(v)) == 0 }

var (
	word = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+`)

	fillerWords  = strings.Fields("a an the is was does did do has be to of with error err exception rpc")
	subjectWords = strings.Fields("key value register record row document doc item entry object znode cas")
	// A failed comparison is named by words of these lists, with at least one of each of the first two.
	comparisonWords = strings.Fields("cas compare comparison swap precondition condition conditional value version revision generation etag expected mismatch applied")
	negativeWords   = strings.Fields("not no fail failed failure mismatch mismatched unmet wrong bad stale unexpected differs different changed conflict but")
	neutralWords    = strings.Fields("and set check key match matched met equal old current previous prev actual had got found")
)

// wordsOf splits a name or the first clause of a message into lowercase words, without numbers and fillers.
func wordsOf(v *edn.Value) (words []string) {
	const longest = 200 // a longer text is a stack trace or the like
	text, _, _ := strings.Cut(v.Text[:min(len(v.Text), longest)], ":")
	if !strings.Contains(text, " ") { // drop a namespace or a Java package
		text = text[strings.LastIndexAny(strings.TrimRight(text, "."), "/.$")+1:]
	}
	text = strings.ReplaceAll(strings.ReplaceAll(text, "n't", " not"), "CAS", " cas ")
	for _, w := range word.FindAllString(text, -1) {
		if w = strings.ToLower(w); !slices.Contains(fillerWords, w) {
			words = append(words, w)
		}
	}
	return words
}

func meaningOfWords(words []string) meaning {
	in := func(lists ...[]string) func(string) bool {
		return func(w string) bool {
			return slices.ContainsFunc(lists, func(list []string) bool { return slices.Contains(list, w) })
		}
	}
	predicate := slices.DeleteFunc(slices.Clone(words), in(subjectWords))
	switch strings.Join(predicate, "") {
	case "notfound", "notexist", "notexists", "doesntexist", "nosuch":
		if slices.Contains(words, "key") {
			return keyAbsent
		}
		return maybeAbsent
	case "no", "missing", "absent", "nonexistent", "notpresent", "nonode":
		return maybeAbsent
	case "exists", "alreadyexists", "alreadyheld", "notheld", "notlockowner", "notsucceed":
		return otherValue
	case "empty", "exhausted", "queueempty", "emptyqueue", "nomessage", "nomessages", "nosuchelement":
		return queueEmpty
	case "negative", "negativebalance", "insufficientfunds", "insufficientbalance":
		return noFunds
	}
	known := in(comparisonWords, negativeWords, neutralWords)
	if slices.ContainsFunc(words, in(comparisonWords)) && slices.ContainsFunc(words, in(negativeWords)) &&
		!slices.ContainsFunc(words, func(w string) bool { return !known(w) }) {
		return otherValue
	}
	return isError
}
