package golden

import "testing"

func TestMentions(t *testing.T) {
	const message = "h:12:3: n10 dropped 4,000 of them in 2.50 s, and sent_ms is -7."
	for value, want := range map[string]bool{
		"h:12:3": true, "n10": true, "4,000": true, "2.50": true, "sent_ms": true, "-7": true,
		"h:1": false, "n1": false, "10": false, "4": false, "000": false, "2.5": false, "50": false, "sent": false, "8": false,
	} {
		if got := Mentions(message, value); got != want {
			t.Errorf("%s: %t, want %t", value, got, want)
		}
	}
}
