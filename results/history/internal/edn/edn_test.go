package edn

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/iotest"

	"nines/testbed/support/golden"
)

// print formats a value so that it parses back to the same value.
func print(v *Value) string {
	open := map[Kind][2]string{Vector: {"[", "]"}, List: {"(", ")"}, Map: {"{", "}"}, Set: {"#{", "}"}}
	switch v.Kind {
	case Nil:
		return "nil"
	case String:
		return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(v.Text) + `"`
	case Keyword:
		return ":" + v.Text
	case Bool, Number, Symbol:
		return v.Text
	}
	var items []string
	for i := range v.Items {
		items = append(items, print(&v.Items[i]))
	}
	return open[v.Kind][0] + strings.Join(items, " ") + open[v.Kind][1]
}

func all(text string) (string, error) {
	var out []string
	err := NewReader(strings.NewReader(text)).Each(func(v *Value) error {
		out = append(out, print(v))
		return nil
	})
	return strings.Join(out, " | "), err
}

func TestEach(t *testing.T) {
	for text, want := range map[string]string{
		"":                                    "",
		" ; nothing\n":                        "",
		"[]":                                  "",
		"[1 2]":                               "1 | 2",
		"(1, 2) 3":                            "1 | 2 | 3",
		"{:a 1}\n{:a nil, :b [true \"x\"]}":   `{:a 1} | {:a nil :b [true "x"]}`,
		"#jepsen.history.Op{:f :txn}":         "{:f :txn}",
		"#a/b #c [#jepsen.history.Op{:f :r}]": "{:f :r}",
		"[#jepsen.history.Op{:index 0}]":      "{:index 0}",
		"#{1 2}":                              "#{1 2}",
		"[[:r 1 nil] [:append \"k\" -3]]":     `[:r 1 nil] | [:append "k" -3]`,
		"#_ [1 2] 3 #_4 5":                    "3 | 5",
		"{:a ^{:type int} [1]}":               "{:a [1]}",
		"{:a 1N :b 2.5M :c +3 :d 1e9}":        "{:a 1 :b 2.5 :c 3 :d 1e9}",
		`{:e \a :f \newline :g ##Inf}`:        "{:e a :f newline :g Inf}",
		`"a\n\"b\u0041\ud83d\ude00\q\u00"`:    "\"a\n\\\"bA😀\\\\q\\\\u00\"",
		"1 #_ #_ 2 3 4":                       "1 | 4",
		"[1 #_[2 #_ 3] {:a #_ #_ 4 5 6}]":     "1 | {:a 6}",
		"{:f :jepsen.x/y} sym":                "{:f :jepsen.x/y} | sym",
	} {
		got, err := all(text)
		if got != want || err != nil {
			t.Errorf("%q: %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestPlaces(t *testing.T) {
	err := NewReader(strings.NewReader("[{:a 1}\n  {:b [2]}]")).Each(func(v *Value) error {
		if b, ok := v.Get("b"); ok && (v.Line != 2 || v.Col != 3 || b.Line != 2 || b.Col != 7 || !b.Sequence()) {
			t.Errorf("%+v", v)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// The tokens that need lookahead are read correctly wherever a read of the input ends.
func TestShortReads(t *testing.T) {
	const text = `#_1 #tag{:a "\u0041\ud83d\ude00\n", :b #{1 ##Inf}} #_#_[2] 3 \a`
	want, err := all(text)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	err = NewReader(iotest.OneByteReader(strings.NewReader(text))).Each(func(v *Value) error {
		got = append(got, print(v))
		return nil
	})
	if err != nil || strings.Join(got, " | ") != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

// checkSyntaxError checks the text of a *SyntaxError, and its position as "line:column".
func checkSyntaxError(t *testing.T, messages *golden.Messages, name string, err error, position string) {
	t.Helper()
	var syntax *SyntaxError
	if !errors.As(err, &syntax) || fmt.Sprintf("%d:%d", syntax.Line, syntax.Col) != position {
		t.Errorf("%q: %v; want a syntax error at %s", name, err, position)
	}
	messages.Error(t, name, err)
}

func TestSyntaxErrors(t *testing.T) {
	messages := golden.Open(t)
	for text, position := range map[string]string{
		"[1 2":             "1:5",
		"{:a 1}\n{:a":      "2:4",
		"{:a}":             "1:4",
		"{:a 1)":           "1:6",
		"]":                "1:1",
		`{:a "x`:           "1:7",
		"{: 1}":            "1:3",
		"{:a #1}":          "1:6",
		"{:a #":            "1:6",
		"#_":               "1:3",
		`{:a \`:            "1:6",
		"{" + nested(80):   "1:66",
		"\"" + `a\`:        "1:4",
		"[1] {:a ^{:b 1}}": "1:16",
	} {
		_, err := all(text)
		checkSyntaxError(t, messages, text, err, position)
	}
}

// Input beyond a limit is rejected with an error, before it exhausts the stack or memory.
func TestLimits(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct{ text, position string }{
		"discarded":      {strings.Repeat("#_", 3_000_000), "1:6000001"},
		"discarded deep": {strings.Repeat("#_[", 1_000_000), "1:198"},
		"many":           {"{" + strings.Repeat("1 ", MaxItems+1), "1:1048578"},
		"blank":          {strings.Repeat(" ", maxSize+9), "1:16777218"},
		"a comment":      {";" + strings.Repeat("x", maxSize+9), "1:16777218"},
		"tags":           {"{" + strings.Repeat("#a ", maxSize/3+9), "1:16777219"},
		"long":           {"{\"" + strings.Repeat("x", maxText+1), "1:1048580"},
	} {
		_, err := all(c.text)
		checkSyntaxError(t, messages, name, err, c.position)
	}
}

func nested(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }

// FuzzEach checks that parsing terminates on any input, and that parsed values survive a round trip.
func FuzzEach(f *testing.F) {
	for _, s := range []string{
		`[{:type :invoke, :f :txn, :value [[:r 1 nil] [:append 2 "x"]], :time 3291485317, :process 0, :index 0}]`,
		"#jepsen.history.Op{:process :nemesis, :f :start, :value #{\"n1\"}} ; c\n#_{:a 1} (1 . 2)", `"\u0041" \newline ##NaN ^a b`, nested(70),
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var first []string
		_ = NewReader(strings.NewReader(text)).Each(func(v *Value) error {
			first = append(first, print(v))
			return nil
		})
		if strings.ContainsAny(text, `\#`) { // characters and symbolic values do not round-trip
			return
		}
		again, err := all("[" + strings.Join(first, " ") + "]")
		if want := strings.Join(first, " | "); err != nil || again != want {
			t.Errorf("%q reads %q, and that as %q: %v", text, want, again, err)
		}
	})
}
