package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/claims"
	"nines/analysis/compare"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// ClaimTables has a table for each claim, with every condition that was tested.
func ClaimTables(r *claims.Report) (tables []Table) {
	for i, c := range r.Claims {
		t := newTable(fmt.Sprintf("%d. %s: %s", i+1, c.Claim, c.Verdict), 0, proseColumn("statement"), nameColumn("verdict"), nameColumn("condition"), proseColumn("result"), nameColumn("run"))
		for _, p := range c.Parts {
			statement, verdict := text(p.Statement), claimVerdict(p.Verdict)
			for _, j := range p.Found {
				t.add(statement, verdict, text(j.Condition), text(judgedBecause(&j)), text(p.Run))
				statement, verdict = Cell{}, Cell{}
			}
		}
		if c.Source != "" {
			t.note("Source: " + withFullStop(c.Source))
		}
		tables = append(tables, t)
	}
	return tables
}

func claimVerdict(v claims.Verdict) Cell {
	return Cell{Text: string(v), Severity: map[claims.Verdict]view.Severity{claims.Supported: view.Good, claims.Refuted: view.Failure}[v]}
}

func judgedBecause(j *compare.Judgement) string {
	result := strings.TrimSpace(j.Figure + " " + j.Why)
	if j.Pair == "" {
		return result
	}
	return j.Pair + ": " + result
}

// ClaimsSummary lists each claim's testable statements, their verdicts and the deciding evidence.
func ClaimsSummary(r *claims.Report) Summary {
	const mostEvidence = 4
	t := newTable("", 2, proseColumn("claim"), nameColumn("verdict"), proseColumn("statement and evidence"))
	t.Grouped = true
	verdicts := map[claims.Verdict]int{}
	for i, c := range r.Claims {
		verdicts[c.Verdict]++
		claim := text(fmt.Sprintf("%d. %s", i+1, c.Claim))
		for _, p := range c.Parts {
			var lines []string
			if p.Statement != c.Claim {
				lines = append(lines, p.Statement)
			}
			deciding := slices.DeleteFunc(slices.Clone(p.Found), func(j compare.Judgement) bool {
				return p.Verdict == claims.Refuted && !(j.Sure && j.Outcome == compare.Broken) || p.Verdict == claims.Inconclusive && j.Sure
			})
			for _, j := range deciding[:min(len(deciding), mostEvidence)] {
				if p.Verdict == claims.Supported && len(p.Found) == 1 { // the statement says what it is about
					j.Pair = ""
				}
				lines = append(lines, "- "+judgedBecause(&j))
			}
			if len(deciding) > mostEvidence {
				lines = append(lines, fmt.Sprintf("- claims.md lists all %d results", len(deciding)))
			}
			verdict := claimVerdict(p.Verdict)
			for _, line := range lines {
				t.add(claim, verdict, text(line))
				verdict = Cell{}
			}
		}
	}
	var counts []string
	for _, v := range []claims.Verdict{claims.Supported, claims.Partly, claims.Refuted, claims.Inconclusive} {
		if verdicts[v] > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", verdicts[v], v))
		}
	}
	tally := Message{Label: humanize.Count(len(r.Claims), "claim"), Text: strings.Join(counts, ", ") + "."}
	return Summary{Headline: append(Incomplete(r.Incomplete), tally), Tables: nonEmpty(t)}
}
