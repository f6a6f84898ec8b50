package history

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/internal/testenv"
)

// A generatedEvent is one line of a generated history.
type generatedEvent struct {
	at   int
	line string
}

// generateHistory runs concurrent clients against two correct registers, and returns the lines of their
// history and the number of operations that really failed. Each operation takes effect at one instant
// between its invocation and its completion. The seed also selects how the negative responses are spelled,
// whether values repeat, and whether reads report an absent key as 0. If forget is set, a final read says
// that a key with an acknowledged write does not exist.
func generateHistory(seed uint64, forget bool) (lines []string, errors uint64) {
	rng := rand.New(rand.NewPCG(seed, 1))
	pick := func(list ...string) string { return list[rng.IntN(len(list))] }
	differs := pick("", ", :error :did-not-succeed", `, :error [:precondition-failed "no"]`, ", :error [22 nil]")
	absent := pick(`, :error [:key-does-not-exist "no"]`, `, :error [20 "not found"]`, ", :error :not-found")
	unique, absentIsZero := rng.IntN(2) == 0, rng.IntN(4) == 0 && !forget

	type timing struct{ process, sent, effect, done int }
	var all []timing
	for process := range 4 {
		for at := 1 + rng.IntN(5); at < 60; at += rng.IntN(3) {
			effect := at + rng.IntN(5)
			all = append(all, timing{process, at, effect, effect + 1 + rng.IntN(5)})
			at = all[len(all)-1].done
		}
	}
	slices.SortStableFunc(all, func(a, b timing) int { return cmp.Compare(a.effect, b.effect) })
	var events []generatedEvent
	registers := map[int]int{}
	for i, o := range all {
		key, value := rng.IntN(2), rng.IntN(4)
		held, exists := registers[key]
		expect := max(0, held-rng.IntN(2))
		if unique {
			value = i + 1
		} else if absentIsZero { // or it would be ambiguous whether a 0 was written
			value++
		}
		f, arg, kind, reason := pick("read", "write", "cas"), fmt.Sprint(value), "ok", ""
		result, lost := arg, rng.IntN(8) == 0
		applies := !lost || rng.IntN(2) == 0
		switch f {
		case "read":
			if arg, result = "nil", fmt.Sprint(held); !exists && !absentIsZero {
				kind, result, reason = "fail", "nil", absent
			}
		case "cas":
			arg = fmt.Sprintf("[%d %d]", expect, value)
			if result = arg; !exists {
				kind, reason = "fail", absent
			} else if held != expect {
				kind, reason = "fail", differs
			}
		}
		if f != "read" && kind == "ok" && applies {
			registers[key] = value
		}
		if lost {
			if kind, result, reason, errors = "info", arg, ", :error :timeout", errors+1; !applies && rng.IntN(2) == 0 {
				kind, reason = "fail", ", :error :no-leader"
			}
		}
		events = append(events,
			generatedEvent{2*o.sent + 1, op("invoke", o.process, f, fmt.Sprintf("[%d %s]", key, arg), o.sent*1e6)},
			generatedEvent{2 * o.done, op(kind, o.process, f, fmt.Sprintf("[%d %s]%s", key, result, reason), o.done*1e6)})
	}
	slices.SortStableFunc(events, func(a, b generatedEvent) int { return cmp.Compare(a.at, b.at) })
	for _, e := range events {
		lines = append(lines, e.line)
	}
	if forget {
		lines = append(lines, op("invoke", 9, "write", "[0 1000]", 100e6), op("ok", 9, "write", "[0 1000]", 101e6),
			op("invoke", 9, "read", "[0 nil]", 102e6), op("fail", 9, "read", "[0 nil], :error :key-does-not-exist", 103e6))
	}
	return lines, errors
}

func generatedHistories() uint64 { return testenv.Seeds[uint64](20, 200) }

func TestGeneratedHistoriesGetTheirVerdict(t *testing.T) {
	for seed := range testenv.ConsecutiveSeeds(generatedHistories()) {
		for forget, want := range map[bool]analysis.Verdict{false: analysis.VerdictOK, true: analysis.VerdictIllegal} {
			lines, errors := generateHistory(seed, forget)
			h := mustParse(t, strings.Join(lines, ""), Options{})
			if s := summaryOf(h); s.Verdict != want || s.Counts.Due-s.Counts.OK != errors {
				t.Fatalf("seed %d: verdict %s and %d errors, want %s and %d: %+v\n%s", seed, s.Verdict, s.Counts.Due-s.Counts.OK, want, errors, s.Checks, notesText(h))
			}
		}
	}
}

func TestDamageNeverAccusesCorrectHistory(t *testing.T) {
	inconclusive := 0
	for seed := range generatedHistories() { // fixed seeds, because few of them are inconclusive
		lines, _ := generateHistory(seed, false)
		var csv strings.Builder
		if err := WriteCSV(&csv, mustParse(t, strings.Join(lines, ""), Options{})); err != nil {
			t.Fatal(err)
		}
		rng := rand.New(rand.NewPCG(seed, 2))
		for _, lines := range [][]string{lines, slices.Collect(strings.Lines(csv.String()))} {
			at := 8 + rng.IntN(len(lines)-8)
			upToCut := strings.Join(lines[:at], "") + lines[at][:1+rng.IntN(len(lines[at])/2)]
			for _, text := range []string{upToCut, upToCut + "\n" + strings.Join(lines[at+1:], "")} {
				h, err := parseString(text, Options{})
				if err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				switch s := summaryOf(h); s.Verdict {
				case analysis.VerdictIllegal:
					t.Fatalf("seed %d: %+v\n%s", seed, s.Checks, text)
				case analysis.VerdictUnknown:
					inconclusive++
				}
			}
		}
	}
	if inconclusive == 0 {
		t.Error("no damaged line held a write that was read")
	}
}
