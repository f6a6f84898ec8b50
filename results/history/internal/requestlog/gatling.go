package requestlog

import (
	"bufio"
	"bytes"
	"slices"
	"strconv"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/table"
)

// gatlingHopDelay is the longest time from a redirect until Gatling starts the next hop.
const gatlingHopDelay = time.Second

// readGatling reads a simulation.log in text form. The fields of its records differ between versions, but a
// request always has its name, its timestamps from start to end, and OK or KO, in that order.
func (l *Log) readGatling(in *bufio.Reader) error {
	var (
		recent   hops
		users    int // started and not ended
		lastUser time.Duration
		cutShort int // the users of all runs that did not end
	)
	endRun := func() {
		if users > 0 { // the run ended while users were waiting, and their requests have no rows
			l.ends, l.cuts, cutShort = append(l.ends, lastUser), append(l.cuts, l.rows), cutShort+users
		}
		users, lastUser = 0, 0
	}
	err := l.eachLine(in, func(line int, text []byte, unterminated bool) error {
		fields := bytes.Split(text, []byte("\t"))
		index := func(word string) int {
			return slices.IndexFunc(fields, func(f []byte) bool { return string(f) == word })
		}
		is := func(record string) bool { at := index(record); return at == 0 || at == 2 }
		switch {
		case is("REQUEST"):
			name, r, ok := gatlingRequest(fields)
			if ok {
				return l.addGatling(line, name, r, &recent)
			} else if unterminated {
				l.noteTruncated(line)
			} else {
				l.book.Add(line, 0, "", "the request is incomplete: want its name, its start and end in Unix milliseconds, and OK or KO")
			}
		case is("RUN"):
			endRun()
		case is("USER") && index("END") > 0:
			users--
		case is("USER"):
			users++
			at, _ := gatlingTime(fields[min(index("START")+1, len(fields)-1)])
			lastUser = max(lastUser, at)
		}
		return nil
	})
	if endRun(); cutShort > 0 {
		l.note("the run ended before %s did: Gatling logs no request that is still waiting then, so an outage at the end may be missing", humanize.Count(cutShort, "user"))
	}
	return err
}

func gatlingTime(field []byte) (at time.Duration, ok bool) {
	at, ok = table.ParseTime(field, time.Millisecond, false)
	if !ok || at < FirstUnixTime || at > maxTime {
		return 0, false
	}
	return at, true
}

func gatlingRequest(fields [][]byte) (name []byte, r request, ok bool) {
	for status := 3; status < len(fields); status++ {
		word := string(fields[status])
		end, valid := gatlingTime(fields[status-1])
		if word != "OK" && word != "KO" || !valid {
			continue
		}
		at := status - 1
		for ; at > 1; at-- {
			start, valid := gatlingTime(fields[at-1])
			if !valid {
				break
			}
			r.stamp = start
		}
		r.latency, r.outcome = end-r.stamp, outcomeOf(word == "OK")
		return fields[at-1], r, at < status-1
	}
	return nil, r, false
}

// addGatling adds a request. Gatling logs the hops of a request NAME as NAME, "NAME Redirect 1" and so on.
func (l *Log) addGatling(line int, name []byte, r request, recent *hops) error {
	const marker = " Redirect "
	step := 0
	if request, number, ok := bytes.CutLast(name, []byte(marker)); ok && table.Digits(number) {
		step, _ = strconv.Atoi(string(number)) // an overflow matches no hop
		name = request
	}
	r.label = l.labels.of(nil, name)
	context := func(step int) string { return string(name) + marker + strconv.Itoa(step) }
	if step > 0 {
		if at := recent.latest(context(step-1), r.stamp-gatlingHopDelay, r.stamp); at >= 0 {
			h := recent.take(at)
			l.removeHops(h)
			r = l.continuing(r, h.first)
		}
	}
	added, err := l.add(line, r)
	if r.outcome == bench.OK && added.stored {
		recent.add(hop{end: r.stamp + r.connecting + r.latency, first: r, rows: []row{added}, context: context(step)})
	}
	return err
}
