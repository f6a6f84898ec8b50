package humanize

import (
	"math"
	"testing"
	"time"
)

func TestCount(t *testing.T) {
	for want, c := range map[string]struct {
		n    int
		what string
	}{"0 nodes": {0, "node"}, "1 node": {1, "node"}, "2 nodes": {2, "node"}, "1 class": {1, "class"}, "2 classes": {2, "class"}} {
		if got := Count(c.n, c.what); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestSentence(t *testing.T) {
	for phrase, want := range map[string]string{
		"":                     "",
		"timeout.":             "Timeout.",
		"real-time trials":     "Real-time trials.",
		"échec":                "Échec.",
		"p99 is too high":      "p99 is too high.",
		"kill(leader) failed":  "kill(leader) failed.",
		"load.rate is too low": "load.rate is too low.",
		"paxos: a quorum":      "paxos: a quorum.",
	} {
		if got := Sentence(phrase); got != want {
			t.Errorf("Sentence(%q) = %q, want %q", phrase, got, want)
		}
	}
}

func TestRange(t *testing.T) {
	if got := Range(time.Second, 0) + " " + Range(time.Second, 2*time.Minute); got != "1s 1s..2m" {
		t.Error(got)
	}
}

func TestSpan(t *testing.T) {
	for want, d := range map[string]time.Duration{
		"0s": 0, "100ms": 100 * time.Millisecond, "10s": 10 * time.Second, "2m": 2 * time.Minute, "2m10s": 130 * time.Second,
		"1h": time.Hour, "1h10m": 70 * time.Minute, "1h0m5s": time.Hour + 5*time.Second,
	} {
		if got := Span(d); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestPhrases(t *testing.T) {
	abc := []string{"a", "b", "c"}
	for _, c := range []struct{ got, want string }{
		{Counts(1, 1, "episode"), "1 episode"},
		{Counts(1, 3, "node"), "1 to 3 nodes"},
		{Some(abc, 3), "a, b, c"},
		{Some(abc, 2), "a, b and 1 more"},
		{Either(nil), ""},
		{Either(abc[:1]), "a"},
		{Either(abc), "a, b or c"},
		{Three(9.996), "10.0"},
		{Digits(9.996), "10"},
		{Digits(1200), "1200"},
		{Trim("1.50 s"), "1.5 s"},
		{Trim("100 ms"), "100 ms"},
		{Took(999400 * time.Microsecond), "999 ms"},
		{Took(999600 * time.Microsecond), "1.00 s"},
		{Took(125400 * time.Millisecond), "2m5s"},
		{Millis(0.0000123), "0.0000123 ms"},
		{Millis(1240.4), "1240 ms"},
		{Millis(math.Inf(1)), "—"},
	} {
		if c.got != c.want {
			t.Errorf("%q, want %q", c.got, c.want)
		}
	}
}
