package history

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// The same table gives the same history, however it was saved.
func TestCSVDialects(t *testing.T) {
	const plain = "session,node,kind,key,arg,result,outcome,sent_ms,done_ms\n1,n1,write,3,8,,ok,0.25,1.5\n2,n2,read,3,,8,ok,2,3\n2,n2,read,4,,,ok,4,5\n"
	want := mustParse(t, plain, Options{}).Samples
	for name, data := range map[string]string{
		"semicolons and decimal commas": strings.NewReplacer(",", ";", ".", ",").Replace(plain),
		"tabs":                          strings.ReplaceAll(plain, ",", "\t"),
		"bars":                          strings.ReplaceAll(plain, ",", "|"),
		"a title":                       "Night test,,,,,,,,\n\n" + plain,
		"comments":                      "# by the lab\n# twice\n" + plain,
		"blank rows":                    strings.Replace(plain, "\n2,", "\n,,,,,,,,\n   \n2,", 1) + ",,,,,,,,\n",
		"cells behind the last":         strings.ReplaceAll(plain, "\n", ",,\n"),
		"capitals":                      strings.ToUpper(plain[:57]) + plain[57:],
		"names as words":                strings.NewReplacer("sent_ms", "Sent (ms)", "done_ms", "done ms").Replace(plain),
		"numbers with a point":          strings.NewReplacer(",3,8,", ",3.0,8.0,", "3,,8", "3,,8.00").Replace(plain),
		"words for nothing":             strings.Replace(plain, "4,,,ok", "4,,NULL,ok", 1),
		"seconds":                       strings.NewReplacer("_ms", "_s", "0.25", "0.00025", "1.5", "0.0015", "ok,2,3", "ok,0.002,0.003", "ok,4,5", "ok,.004,.005").Replace(plain),
		"microseconds": strings.NewReplacer("_ms", "_us", "0.25", "250", "1.5", "1500", "ok,2,3", "ok,2000,3000",
			"ok,4,5", "ok,4000,5000").Replace(plain),
	} {
		if name == "seconds" { // add the leading zero that a decimal point requires
			data = strings.ReplaceAll(data, ",.", ",0.")
		}
		if got := mustParse(t, data, Options{}).Samples; !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n%+v\nwant\n%+v\n%s", name, got, want, data)
		}
	}
}

// Equal numbers are one value, and a null-like word is a value if it was written.
func TestValueSpellings(t *testing.T) {
	const head = "session,node,kind,key,arg,result,outcome,sent_ms,done_ms\n"
	s := mustParse(t, head+"1,n1,write,3,None,,ok,0,1\n1,n1,read,3,,None,ok,2,3\n1,n1,read,3,,NaN,ok,4,5\n", Options{}).Samples
	if s[1].Result != s[0].Arg || s[1].Result == bench.IdleValue || s[2].Result != bench.IdleValue {
		t.Errorf("%+v", s)
	}
	for _, same := range [][2]string{{"2.5", "2.50"}, {"-3", "-3.0"}, {"7", "+7"}, {"true", "TRUE"}, {"False", "false"}, {"caf\u00e9", "cafe\u0301"}} {
		if s = mustParse(t, head+"1,n1,write,3,"+same[0]+",,ok,0,1\n1,n1,read,3,,"+same[1]+",ok,2,3\n", Options{}).Samples; s[0].Arg != s[1].Result {
			t.Errorf("%q are two values: %+v", same, s)
		}
	}
	if s = mustParse(t, head+"1,n1,write,3,007,,ok,0,1\n1,n1,read,3,,7,ok,2,3\n", Options{}).Samples; s[0].Arg == s[1].Result {
		t.Errorf("an id is a number: %+v", s)
	}
	for _, arg := range []string{"[07:15 08:45]", `"[""07:15"",""08:45""]"`, "07:15->08:45", `"07:15,08:45"`} {
		s = mustParse(t, head+"1,n1,write,3,07:15,,ok,0,1\n1,n1,cas,3,"+arg+",TRUE,ok,2,3\n1,n1,read,3,,08:45,ok,4,5\n", Options{}).Samples
		if s[1].Expect != s[0].Arg || s[1].Result != s[1].Expect || s[1].Arg != s[2].Result {
			t.Errorf("%s: %+v", arg, s)
		}
	}
}

// A 0 that was read but never written is the initial value, unless some register was read as absent.
func TestInitialZero(t *testing.T) {
	const head = "session,node,kind,key,arg,result,outcome,sent_ms,done_ms\n"
	for text, begins := range map[string]bool{
		"1,n1,read,x,,0,ok,0,1\n": true,
		"1,n1,read,x,,0,ok,0,1\n1,n1,write,y,0,,ok,2,3\n1,n1,read,y,,0,ok,4,5\n": true,
		"1,n1,write,x,0,,ok,0,1\n1,n1,read,x,,0,ok,2,3\n":                        false,
		"1,n1,read,x,,0,ok,0,1\n1,n1,write,x,0,,ok,2,3\n1,n1,read,x,,0,ok,4,5\n": true,
		"1,n1,read,x,,,ok,0,1\n1,n1,read,x,,0,ok,2,3\n":                          false,
		"1,n1,cas,x,[0 1],,ok,0,1\n":                                             true,
	} {
		s := mustParse(t, head+text, Options{}).Samples
		if last := s[len(s)-1]; (last.Result == bench.IdleValue) != begins || begins && last.Arg == zero {
			t.Errorf("%s: %+v", text, s)
		}
	}
}

// Timestamps are accepted, and times in the wrong unit are detected.
func TestTimeFormats(t *testing.T) {
	messages := golden.Open(t)
	const head = "session,node,kind,key,arg,result,outcome,sent,done\n"
	s := mustParse(t, head+"1,n1,write,3,8,,ok,2026-01-31T12:00:00.100Z,2026-01-31T13:00:00.225+01:00\n", Options{}).Samples
	if s[0].Done-s[0].Sent != 125*time.Millisecond {
		t.Errorf("%+v", s[0])
	}
	inMillis := strings.NewReplacer("sent", "sent_ms", "done", "done_ms").Replace(head)
	h := mustParse(t, inMillis+"1,n1,write,3,8,,ok,1738555506.010,1738555506.260\n", Options{})
	checkNotes(t, messages, "seconds as milliseconds", notesText(h), "sent_s 1738555506.010")
	for name, data := range map[string]string{
		"time of day":                  head + "1,n1,write,3,8,,ok,12:00:01,12:00:02\n",
		"rounded times":                inMillis + "1,n1,write,3,8,,ok,1.73856E+12,1.73856E+12\n",
		"rounded time in lower case":   inMillis + "1,n1,write,3,8,,ok,1.73856e+12,\n",
		"microseconds as milliseconds": inMillis + "1,n1,write,3,8,,ok,1738555506010123,\n",
		"rounded argument":             inMillis + "1,n1,write,3,7.30021E+12,,ok,1,2\n",
		"read with an argument":        inMillis + "1,n1,read,3,9,,ok,1,2\n",
		"spreadsheet":                  "PK\x03\x04",
		"Latin-1":                      inMillis + "1,n1,write,3,cl\xe9,,ok,1,2\n",
		"one time in two units":        strings.Replace(inMillis, "sent_ms", "sent_ms,sent_s", 1),
		"a cell too many":              inMillis + "1,n1,write,3,8,,ok,1,2\n1,n1,write,3,9,,ok,1,2,3",
	} {
		_, err := parseString(data, Options{})
		messages.Error(t, name, err)
	}
}

// Fault times are checked against the history's.
func TestFaultsOnAnotherClock(t *testing.T) {
	messages := golden.Open(t)
	const data = "session,node,kind,key,arg,result,outcome,sent_ms,done_ms\n1,n1,write,3,8,,ok,1781234567000,1781234567002\n"
	late := bench.Interval{Fault: "kill(n1)", Start: 200 * time.Millisecond, End: time.Second}
	_, err := parseString(data, Options{Faults: []bench.Interval{late}})
	messages.Error(t, "another clock", err)
	late.Start, late.End = 1781234597000*time.Millisecond, bench.Never
	h := mustParse(t, data, Options{Faults: []bench.Interval{late}})
	if h.Faults[0].End != bench.Never {
		t.Errorf("%+v", h.Faults)
	}
	checkNotes(t, messages, "a fault after the history", notesText(h), "kill(n1)")
}
