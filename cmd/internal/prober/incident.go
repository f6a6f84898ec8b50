package prober

import (
	"fmt"
	"strings"

	"nines/internal/humanize"
	"nines/results"
)

// A Notice is a live message about a degraded period or a connection problem.
type Notice struct {
	results.Incident
	Began bool // the incident has just been detected
}

// String describes the incident.
func (n Notice) String() string {
	length := humanize.Took(n.Length()) + " ± " + humanize.Took(n.Within)
	if n.Ongoing {
		length = "at least " + humanize.Took(n.Length())
	}
	switch n.Kind {
	case results.NewConnectionsDown:
		what := newConnections
		if n.Node != "" {
			what += " to " + n.Node
		}
		if n.Began {
			return what + " went down, while established connections work" + because(n.Error)
		}
		return what + " were down for " + length + because(n.Error)
	case results.EstablishedDown:
		return fmt.Sprintf("established connections to %s failed for %s%s; new connections worked sooner, so check that your connection pool replaces such connections",
			n.Node, length, because(n.Error))
	case results.Disconnected:
		return "nines closed its connections to " + n.Node + ", so as not to delay a shutdown" + because(n.Error)
	}
	var shares []string
	for i, count := range []int{n.Failed, n.Late} {
		if count > 0 {
			shares = append(shares, humanize.Digits(100*float64(count)/float64(n.Probes))+"% "+[]string{"failed", "missed the deadline"}[i])
		}
	}
	what := fmt.Sprintf("of %d probes, %s%s", n.Probes, strings.Join(shares, " and "), because(n.Error))
	if n.Began {
		return "the service became degraded; " + what
	}
	if !n.Ongoing {
		length = humanize.Took(n.Length())
	}
	return "the service was degraded for " + length + "; " + what
}

func because(reason string) string {
	if reason == "" {
		return ""
	}
	return ": " + reason
}
