package verdict

import (
	"testing"

	"nines/analysis/internal/recordtest"
	"nines/testbed/support/golden"
)

func TestTransactions(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range recordtest.TxnCases() {
		t.Run(c.Name, func(t *testing.T) {
			in := recordtest.TxnTrial()
			c.Change(&in)
			s := analyze(in)
			if c.Violates == "" {
				if s.Verdict != VerdictOK {
					t.Fatalf("%s: %+v", s.Verdict, s.Checks)
				}
				return
			}
			got := checkNamed(t, s, c.Violates)
			if s.Verdict != VerdictIllegal || got.Verdict != VerdictIllegal {
				t.Errorf("%+v", s.Checks)
			}
			checkViolation(t, messages, c.Name, got)
			if len(got.Witness) == 0 || got.Witness[0].Under == "" || got.Witness[0].What == "" {
				t.Errorf("witness %+v", got.Witness)
			}
			if (got.Picture == nil) != (c.Violates == "linearizable") {
				t.Errorf("picture %+v", got.Picture)
			}
		})
	}
	in := recordtest.TxnTrial()
	in.Txns = in.Txns[1:]
	s := analyze(in)
	if s.Verdict != VerdictUnknown || len(s.Checks) != 5 || s.Checks[3].Verdict != VerdictUnknown {
		t.Fatalf("a record is missing: %+v", s.Checks)
	}
	messages.Check(t, "a record is missing", s.Checks[3].Why)
	in = recordtest.TxnTrial()
	in.Facts.Guarantees.Txns = ""
	if c := checkNamed(t, analyze(in), "isolated"); c.Verdict != VerdictUnknown {
		t.Errorf("nothing is declared: %+v", c)
	}
}
