// Package suggest finds the name that a user meant. A wrong suggestion is worse than none, because a user who
// follows it measures something else. So a similar spelling alone is not enough: wan is no typo of lan.
package suggest

import (
	"slices"
	"strings"
	"unicode"
)

// synonyms maps the words of other tools, without separators, to the names that nines has for the same thing.
var synonyms = map[string][]string{
	// Systems
	"multipaxos": {"paxos"}, "classicpaxos": {"paxos-classic"}, "basicpaxos": {"paxos-classic"},
	"hashicorp": {"hashiraft"}, "hashicorpraft": {"hashiraft"}, "twophasecommit": {"2pc"}, "threephasecommit": {"3pc"},
	"zk": {"zookeeper"}, "pg": {"postgres", "patroni"}, "postgresql": {"postgres"}, "jetstream": {"nats"},
	"sentinel": {"redis"}, "redissentinel": {"redis"},
	// Faults and their targets
	"latency": {"delay"}, "packetloss": {"loss"}, "drop": {"loss"}, "bandwidth": {"rate"}, "freeze": {"pause"},
	"netsplit": {"partition"}, "networkpartition": {"partition"}, "slowdisk": {"slow-sync"},
	"primary": {"leader"}, "master": {"leader"}, "replica": {"follower"}, "secondary": {"follower"}, "standby": {"follower"},
	// Other values, and flags
	"wan": {"3-region"}, "k8s": {"kubernetes"}, "simulated": {"virtual"}, "ram": {"memory"}, "okay": {"ok"}, "cmd": {"command"},
	"duration": {"for"}, "for": {"duration"}, "qps": {"rate"}, "rps": {"rate"}, "replicas": {"nodes"}, "output": {"out"},
}

var separators = strings.NewReplacer("-", "", "_", "", " ", "")

func letters(name string) string { return separators.Replace(strings.ToLower(name)) }

// Key returns a name without its capitals, separators and plural ending. Names with the same key are the same word.
func Key(name string) string {
	if stem, ok := strings.CutSuffix(letters(name), "ies"); ok {
		return stem + "y"
	}
	return strings.TrimSuffix(letters(name), "s")
}

// Name returns the known name of which name is another spelling, a synonym, a typo or an abbreviation, or else "".
func Name(name string, known []string) string {
	first, _, _ := strings.Cut(name, " ")
	for _, same := range []func(string) bool{
		func(k string) bool { return letters(k) == letters(name) },
		func(k string) bool { return Key(k) == Key(name) || k == first },
		func(k string) bool { return slices.Contains(synonyms[letters(name)], k) },
	} {
		if i := slices.IndexFunc(known, same); i >= 0 {
			return known[i]
		}
	}
	if meant := typo(name, known); meant != "" {
		return meant
	}
	return completion(name, known)
}

// minLetters is the length below which a name says too little for a guess.
const minLetters = 3

// completion returns the known name that begins with name, if all others that do so are extensions of it.
func completion(name string, known []string) string {
	all := slices.DeleteFunc(slices.Clone(known), func(k string) bool { return !strings.HasPrefix(letters(k), letters(name)) })
	if len(name) < minLetters || len(all) == 0 || !strings.HasPrefix(slices.Max(all), slices.Min(all)) {
		return ""
	}
	return slices.Min(all)
}

// The costs of typing errors. A wrong letter costs more, because it most often makes another word.
const (
	slip        = 2 // a letter is missing, extra, or swapped with the next
	wrongLetter = 3
	longName    = 8 // from this length on, a name may have two slips
)

// typo returns the known name of which name is a typo, or "". A typo keeps the first letter and the digits.
func typo(name string, known []string) string {
	typed := letters(name)
	least := wrongLetter
	if len(typed) >= longName {
		least = 2 * slip
	}
	var best []string
	for _, k := range known {
		if len(typed) < minLetters || !sameStart(typed, letters(k)) || digits(typed) != digits(k) {
			continue
		}
		switch c := cost(typed, letters(k)); {
		case c < least:
			least = c
			best = []string{k}
		case c == least && !slices.Contains(best, k):
			best = append(best, k)
		}
	}
	if len(best) == 0 || len(best) > 1 && least > slip { // ycsb-g is one more of a series, and no typo of ycsb-a
		return ""
	}
	return best[0]
}

// sameStart reports whether the names have the same first letter, or the first two are swapped.
func sameStart(typed, known string) bool {
	return strings.HasPrefix(known, typed[:1]) || strings.HasPrefix(known, typed[1:2]+typed[:1])
}

func digits(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsDigit(r) }), "")
}

// cost returns the least cost of the typing errors that turn b into a.
func cost(a, b string) int {
	var before, last []int
	for i := range len(a) + 1 {
		row := make([]int, len(b)+1)
		for j := range row {
			switch {
			case i == 0 || j == 0:
				row[j] = (i + j) * slip
			case a[i-1] == b[j-1]:
				row[j] = last[j-1]
			default:
				row[j] = min(last[j]+slip, row[j-1]+slip, last[j-1]+wrongLetter)
				if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
					row[j] = min(row[j], before[j-2]+slip)
				}
			}
		}
		before, last = last, row
	}
	return last[len(b)]
}
