package history

import (
	"testing"

	"nines/bench"
	"nines/testbed/support/golden"
)

func TestJepsenBank(t *testing.T) {
	messages := golden.Open(t)
	move := func(value string) string {
		return op("invoke", 1, "transfer", value, 1) + op("ok", 1, "transfer", value, 2)
	}
	read := func(found string) string {
		return op("invoke", 2, "read", "nil", 3) + op("ok", 2, "read", found, 4)
	}
	h := mustParse(t, move("{:from :ann, :to :bob, :amount 5}")+read("{:ann 95, :bob 5}"), Options{})
	got := string(ednFormatter{}.micros(nil, h.Txns[0].Txn, nil)) + string(ednFormatter{}.micros(nil, h.Txns[1].Txn, h.Txns[1].Reply))
	if got != "[[:add 1 -5] [:add 2 5]][[:r 1 95] [:r 2 5]]" || h.Facts.Object != bench.Accounts || h.Facts.Bank != nil || h.Samples[1].Kind != bench.Transact {
		t.Errorf("%s %+v", got, h.Facts)
	}
	for name, text := range map[string]string{
		"transfer without a recipient": move("{:from 0, :amount 5}"),
		"transfer of a fraction":       move("{:from 0, :to 1, :amount 5.5}"),
		"no balances":                  read("{}"),
		"nil as a balance":             read("{0 nil}"),
		"a row of a table":             read("{:id 7, :stock 5}"),
		"a number after balances":      read("{0 5}") + read("5"),
		"a write after balances":       read("{0 5}") + op("invoke", 3, "write", "5", 5),
		"a write of a map":             op("invoke", 3, "write", "{0 5}", 5),
		"balances under a key":         op("invoke", 3, "read", "[1 nil]", 5) + op("ok", 3, "read", "[1 {0 5}]", 6),
	} {
		_, err := parseString(text, Options{})
		messages.Error(t, name, err)
	}
}

// A mutex is read as a register with compare-and-swaps.
func TestJepsenMutex(t *testing.T) {
	messages := golden.Open(t)
	h := mustParse(t, op("invoke", 1, "acquire", "[a nil]", 1)+op("ok", 1, "acquire", "[a nil]", 2)+op("invoke", 1, "release", "[a nil]", 3)+op("ok", 1, "release", "[a nil]", 4), Options{})
	if a, b := h.Samples[0], h.Samples[1]; a.Kind != bench.CAS || a.Key != b.Key || a.Expect != bench.IdleValue || a.Arg != b.Expect || a.Result != a.Expect || b.Arg != a.Expect {
		t.Errorf("%+v", h.Samples)
	}
	_, err := parseString(op("invoke", 1, "acquire", "5", 1), Options{})
	messages.Error(t, "a number as the value", err)
}
