package requestlog

import (
	"bytes"
	"slices"
	"sort"
	"strings"
	"time"

	"nines/internal/table"
)

// anyRedirect stands for all statuses from 300 to 399.
const anyRedirect = "3xx"

// isSuccessStatus reports whether a text is an HTTP status from 200 to 299, 304 (not modified) or an accepted redirect,
// such as 302 or [anyRedirect]. Any other redirect says nothing about the service behind it.
func isSuccessStatus(status []byte, accepted string) bool {
	if len(status) < 3 || !table.Digits(status[:3]) || table.Digits(status[3:min(4, len(status))]) {
		return false
	}
	return status[0] == '2' || string(status[:3]) == "304" || accepted != "" && bytes.HasPrefix(status, []byte(strings.TrimRight(accepted, "x")))
}

// k6 and Gatling log each hop of a redirect as a request of its own, without an ID that connects them. The
// success of a hop would hide the failure of the page that it leads to. A hop is recognized by its timing:
// the next one starts when it ends.

const (
	// maxHops limits the responses that are remembered. The older half is forgotten first.
	maxHops = 200_000
	// maxHopsCompared limits the responses that are compared with one request.
	maxHopsCompared = 256
	// maxChain is how many redirects in a row k6 follows by default.
	maxChain = 10
)

// A hop is a response that a client may have followed.
type hop struct {
	end     time.Duration
	first   request // the first request of its chain
	rows    []row   // the rows of its chain, ending with its own
	context string  // a request continues the chain only if it has the same context
	counted bool    // it is included in redirectCounts.followed
}

// hops are the recent responses that no request has continued, in the order of their end.
type hops []hop

func (hs *hops) add(h hop) {
	if len(*hs) == maxHops {
		*hs = slices.Delete(*hs, 0, maxHops/2)
	}
	*hs = slices.Insert(*hs, hs.after(h.end), h)
}

// after returns the index of the first hop that ended after a time.
func (hs hops) after(at time.Duration) int {
	return sort.Search(len(hs), func(i int) bool { return hs[i].end > at })
}

// latest returns the index of the latest hop of a context that ended in [from, to], or -1.
func (hs hops) latest(context string, from, to time.Duration) int {
	end := hs.after(to)
	for i := end - 1; i >= max(0, end-maxHopsCompared) && hs[i].end >= from; i-- {
		if hs[i].context == context {
			return i
		}
	}
	return -1
}

func (hs *hops) take(i int) hop {
	h := (*hs)[i]
	*hs = slices.Delete(*hs, i, i+1)
	return h
}

// removeHops takes back the rows of a chain that has been continued.
func (l *Log) removeHops(h hop) {
	for _, r := range h.rows {
		l.remove(r, redirectHop)
	}
}

// continuing returns the request that began with first and ended with r.
func (l *Log) continuing(r, first request) request {
	r.connecting += max(0, l.start(r)-l.start(first))
	if r.label, r.method = first.label, first.method; !l.StampsEnd {
		r.stamp = min(r.stamp, first.stamp)
	}
	return r
}

// redirectCounts is the evidence on the part that a label has in redirects.
type redirectCounts struct {
	redirects, followed int  // its responses that were redirects, and those that led to a success
	pending             int  // its stored redirects that were not removed
	follows             bool // at some point, most of several redirects had been followed
	pages, reached      int  // its other responses, and those that began when a redirect ended
}

// followsRedirects reports whether the client follows this label's redirects. Such a redirect is not a
// success even if its target left no row. It is one if the test expects the redirect itself.
func (c *redirectCounts) followsRedirects() bool { return c.follows || 2*c.followed > c.redirects }

func (c *redirectCounts) countFollowed() {
	const several = 3
	c.followed++
	c.follows = c.follows || c.followed >= several && 2*c.followed > c.redirects
}

// isTarget reports whether the label is usually reached through a redirect.
func (c *redirectCounts) isTarget() bool { return 2*c.reached > c.pages }
