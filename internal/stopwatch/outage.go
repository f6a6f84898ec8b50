package stopwatch

import (
	"fmt"
	"math"
	"strings"
	"time"

	"nines/internal/say"
)

// An Outage is a time in which nobody was answered, or no client of one node.
type Outage struct {
	From   time.Duration // on the base clock
	Length time.Duration
	Within time.Duration // by which Length may be off, either way
	What   string        // was down: writes, reads, reads and writes; or the node, or the service
	Node   string        // whose clients alone were not answered; "": nobody was
	Others time.Duration // of a Node: for so long of it nobody was
	First  []string      // nodes whose clients were out before the others
	Why    string        // of a service: what the first question got that failed; "": nothing, or nothing short
	Ours   string        // why it was not the service but who asked; "": it was the service
	Going  bool          // it had not ended when it was told

	Leader      string        // who led afterwards, if another than before
	LeaderAfter time.Duration // since From
}

// To is when it ended.
func (o *Outage) To() time.Duration { return o.From + o.Length }

// String tells of it, such as "writes were down for 1.29 s ± 10 ms (n2, then all); new
// leader n3 after 1.21 s".
func (o *Outage) String() string {
	var b strings.Builder
	verb := "was"
	if strings.HasSuffix(o.What, "writes") || strings.HasSuffix(o.What, "reads") {
		verb = "were"
	}
	if o.Going {
		verb = map[string]string{"was": "is", "were": "are"}[verb]
	}
	fmt.Fprintf(&b, "%s %s down for %s", o.What, verb, say.Took(o.Length))
	if o.Going {
		b.WriteString(" by now")
	} else {
		fmt.Fprintf(&b, " ± %s", say.Took(rounded(o.Within)))
	}
	switch {
	case len(o.First) > 0:
		fmt.Fprintf(&b, " (%s, then all)", strings.Join(o.First, ", "))
	case o.Node != "" && o.Others > 0:
		fmt.Fprintf(&b, " (%s of it with all others)", say.Took(o.Others))
	case o.Node != "":
		b.WriteString(" (the others were not)")
	}
	if o.Why != "" {
		b.WriteString(": " + o.Why)
	}
	if o.Leader != "" {
		fmt.Fprintf(&b, "; new leader %s after %s", o.Leader, say.Took(o.LeaderAfter))
	}
	if o.Ours != "" {
		b.WriteString("; not counted: " + o.Ours)
	}
	return b.String()
}

// rounded is the next longer time with one digit.
func rounded(d time.Duration) time.Duration {
	if d <= time.Millisecond {
		return time.Millisecond
	}
	digit := time.Duration(math.Pow10(int(math.Log10(float64(d)))))
	return (d + digit - 1) / digit * digit
}
