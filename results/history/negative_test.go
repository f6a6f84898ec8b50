package history

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"nines/analysis"
	"nines/results/history/internal/edn"
	"nines/testbed/support/golden"
)

// sequential formats operations that follow each other. Each is "F VALUE", or "F VALUE -> TYPE VALUE" if it
// does not complete with :ok and the same value. The last VALUE may be followed by more fields.
func sequential(ops ...string) (text string) {
	for i, o := range ops {
		request, response, told := strings.Cut(o, " -> ")
		f, value, _ := strings.Cut(request, " ")
		kind, result := "ok", value
		if told {
			kind, result, _ = strings.Cut(response, " ")
		}
		text += op("invoke", i, f, value, 2*i*1e6) + op(kind, i, f, result, (2*i+1)*1e6)
	}
	return text
}

func summaryOf(h *History) analysis.Summary {
	return analysis.Analyze(analysis.Input{Facts: h.Facts, Samples: h.Samples, Txns: h.Txns, Faults: h.Faults}, analysis.Options{})
}

func TestMeaningOfErrors(t *testing.T) {
	for want, list := range map[meaning][]string{
		otherValue: {
			`[:precondition-failed "expected 1, but had 2"]`, `[22 "current value 3 is not 4"]`, `22`, `:cas-failed`, `:cas-fail`, `:value-mismatch`,
			`:generation-mismatch`, `:bad-version`, `"Compare failed"`, `"CASMismatchException"`, `{:type :rpc-error, :code 22}`, `[:error :not-applied]`,
			`:my.test/condition-not-met`, `:ConditionalCheckFailedException`, `[:key-already-exists nil]`, `:not-lock-owner`, `:did-not-succeed`,
			`{:type "error", :code 22, :text "oh"}`,
		},
		keyAbsent: {
			`[:key-does-not-exist "no such key"]`, `[20 "not found"]`, `:key-not-found`, `:no-such-key`, `"Key not found: /r"`, `"KEY_NOT_FOUND"`,
			`{:errorCode 100, :message "Key not found"}`, `"key 3 doesn't exist."`, `{:type "error", :code 20, :text "not found"}`,
		},
		maybeAbsent: {`:not-found`, `[:not-found "requested lease not found"]`, `20`, `[20 "IllegalOperation"]`, `"org.apache.zookeeper.KeeperException$NoNodeException"`},
		queueEmpty:  {`:empty`, `:exhausted`, `"The queue is empty"`, `[:no-messages "q"]`, `"java.util.NoSuchElementException"`},
		noFunds:     {`[:negative 3 -2]`, `:negative`, `:insufficient-funds`},
		isError: {
			`:pool-exhausted`, `:empty-response`, `:no-queue`, `:insufficient-replicas`,
			`:timeout`, `:connect-refused`, `:no-leader`, `:node-not-found`, `[:node-not-found "n9"]`, `:leader-not-found`, `:term-mismatch`, `:cas-timeout`, `:cas-error`,
			`[:temporarily-unavailable "key not found"]`, `[:timeout :precondition-failed]`, `[11 "not found"]`, `[:txn-conflict "x"]`, `:conflict`, `:failed`,
			`"relation does not exist"`, `"timeout: key not found"`, `""`, `[]`, `{}`, `true`, `[:error]`,
		},
	} {
		for _, text := range list {
			err := edn.NewReader(strings.NewReader("{:error " + text + "}")).Each(func(v *edn.Value) error {
				if got := meaningOfFailure(v, invoked{f: "cas"}); got != want {
					t.Errorf("%s has the meaning %d, want %d", text, got, want)
				}
				return nil
			})
			if err != nil {
				t.Errorf("%s: %v", text, err)
			}
		}
	}
}

func TestNegativeResponses(t *testing.T) {
	messages := golden.Open(t)
	const (
		bareSwap = "cas [8 9] -> fail [8 9]"
		absent   = " -> fail nil, :error [:key-does-not-exist \"no such key\"]"
		notFound = " -> fail nil, :error :not-found"
		read1    = "read nil -> ok 1"
	)
	plain := mustParse(t, sequential("write 1", read1), Options{})
	for name, c := range map[string]struct {
		ops     []string
		errors  uint64
		verdict analysis.Verdict
		values  string
	}{
		"swaps without a reason":      {[]string{"write 1", bareSwap, bareSwap, read1}, 0, "ok", "2"},
		"a spurious mismatch":         {[]string{"write 1", "cas [1 2] -> fail nil, :error :precondition-failed", read1}, 0, "ok", "1"},
		"repeated values":             {[]string{"write 1", "write 1", bareSwap, read1}, 0, "ok", ""},
		"beside transactions":         {[]string{"txn [[:w 0 1]]", bareSwap, "txn [[:r 0 nil]] -> ok [[:r 0 1]]"}, 0, "ok", ""},
		"a failed swap that was read": {[]string{"write 1", bareSwap, "read nil -> ok 9"}, 0, "illegal", ""},
		"nothing but failed swaps":    {[]string{"write 1", bareSwap}, 0, "unknown", ""},
		"a held mutex":                {[]string{"acquire nil", "acquire nil -> fail nil", "release nil"}, 0, "ok", ""},
		"real failures": {[]string{"write 1", "cas [1 2] -> fail nil, :error :no-leader", "cas [1 2] -> fail nil, :exception :refused", "cas [1 2] -> fail :timed-out",
			"read nil -> fail nil", "write 2" + absent, "cas [1 2] -> info nil, :error :cas-failed", read1}, 6, "ok", ""},
		"a test that records no reasons": {[]string{"write 1", bareSwap, read1, bareSwap, "read nil -> fail nil", bareSwap, read1}, 3, "ok", "2"},

		"absent at first":           {[]string{"read nil" + absent, "cas [1 2]" + absent, "read nil" + notFound, "write 1", read1}, 0, "ok", "3"},
		"a swap of nil":             {[]string{"cas [nil 2]" + absent, "read nil"}, 0, "ok", ""},
		"a swap of the initial 0":   {[]string{"cas [0 2]" + notFound, "read nil -> ok 0"}, 0, "ok", ""},
		"0 from nowhere":            {[]string{"read nil" + absent, "read nil -> ok 0"}, 0, "illegal", ""},
		"0 for an absent key":       {[]string{"cas [1 2]" + absent, "read nil -> ok 0"}, 0, "ok", ""},
		"vanished":                  {[]string{"write 1", read1, "read nil" + absent}, 0, "illegal", "6"},
		"vanished for a swap":       {[]string{"write 1", "cas [1 2]" + absent}, 0, "illegal", "4"},
		"after an unanswered write": {[]string{"write 1 -> info 1", "read nil" + absent}, 1, "ok", ""},
		"perhaps vanished":          {[]string{"write 1", read1, "read nil" + notFound}, 1, "ok", ""},
		"perhaps rolled back":       {[]string{"write 1 -> info 1", read1, "read nil" + notFound}, 2, "ok", ""},
		"a counter":                 {[]string{"add 1", "read nil" + absent, read1}, 1, "ok", ""},
		"versions": {[]string{"write [7 [nil 1]] -> ok [7 [1 1]]", "cas [7 [nil [3 4]]] -> fail [7 [nil [3 4]]]", "cas [7 [nil [1 2]]] -> ok [7 [2 [1 2]]]",
			"read [7 [nil nil]] -> ok [7 [2 2]]", "read [8 [nil nil]]"}, 0, "ok", ""},
		"versions and a stale read": {[]string{"write [7 [nil 1]]", "write [7 [nil 2]]", "read [7 [nil nil]] -> ok [7 [1 1]]"}, 0, "illegal", ""},
	} {
		h := mustParse(t, sequential(c.ops...), Options{})
		golden.Check(t, messages, name, addedNotes(h, plain), c.values)
		forms := map[string]*History{"": h}
		if len(h.Txns) == 0 {
			var asCSV, asEDN bytes.Buffer
			_, err := WriteEDN(&asEDN, h)
			if err := errors.Join(err, WriteCSV(&asCSV, h)); err != nil {
				t.Fatal(err)
			}
			forms[" as CSV"], forms[" as EDN"] = mustParse(t, asCSV.String(), Options{}), mustParse(t, asEDN.String(), Options{})
		}
		for form, h := range forms {
			s := summaryOf(h)
			if got := s.Counts.Due - s.Counts.OK; got != c.errors || s.Verdict != c.verdict {
				t.Errorf("%s%s: %d errors, verdict %s; want %d, %s: %+v", name, form, got, s.Verdict, c.errors, c.verdict, s.Checks)
			}
			if text := fmt.Sprint(s.Checks); strings.Contains(text, "9223372036854775806") {
				t.Errorf("%s%s: the explanation shows an internal ID: %s", name, form, text)
			}
		}
	}
}

// A swap of unknown outcome suggests that a register began with 0 only if it can have replaced that value.
func TestInitialZeroNeedsEvidence(t *testing.T) {
	messages := golden.Open(t)
	const swap = "cas [0 2] -> info nil, :error :timeout"
	plain := mustParse(t, sequential("write 3", "read nil -> ok 3"), Options{})
	for _, c := range []struct {
		ops     []string
		noted   bool
		verdict analysis.Verdict
	}{
		{[]string{"write 3", "read nil -> ok 3", swap}, false, "ok"},
		{[]string{swap, "write 3", "read nil -> ok 3"}, false, "ok"},
		{[]string{"write 3", swap, "write 2", "read nil -> ok 2"}, false, "ok"},
		{[]string{"write 3", swap, "read nil -> ok 2"}, false, "illegal"},
		{[]string{swap, "read nil -> ok 2", "write 2"}, true, "ok"},
		{[]string{swap, "cas [2 3] -> info nil", "read nil -> ok 3"}, true, "ok"},
		{[]string{swap, "write 2 -> info 2", "read nil -> ok 2", "write 3", "read nil -> ok 2"}, true, "ok"}, // 2 was written twice
		{[]string{"cas [0 2]", "read nil -> ok 2"}, true, "ok"},
	} {
		h := mustParse(t, sequential(c.ops...), Options{})
		note := strings.Join(notesWith(addedNotes(h, plain), "0"), "\n")
		if verdict := summaryOf(h).Verdict; (note != "") != c.noted || verdict != c.verdict {
			t.Errorf("%q: verdict %s, notes:\n%s", c.ops, verdict, notesText(h))
		}
		messages.Check(t, strings.Join(c.ops, "; "), note)
	}
}
