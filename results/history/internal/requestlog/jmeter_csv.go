package requestlog

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"time"

	"nines/internal/table"
)

// jmeterMapping returns the columns of a JMeter log with a header. All but the first three are optional.
func jmeterMapping() mapping {
	m := mustMap("start=timeStamp,latency=elapsed:ms,ok=success,user=threadName,label=label,message=responseMessage,url=URL,first_byte=Latency,connect=Connect,idle=IdleTime")
	return m.optional(roleUser, roleLabel, roleMessage, roleURL, roleFirstByte, roleConnect, roleIdle)
}

// headerlessJMeter returns the columns of a JMeter log without a header. JMeter's columns have a fixed
// order, but each can be turned off, so they are recognized by their content in the first rows.
func headerlessJMeter(head []byte) (m mapping, ok bool) {
	const (
		rowsExamined  = 50
		defaultWidth  = 17
		firstOptional = 3 // the columns after timeStamp, elapsed and label
	)
	stamp, thread := regexp.MustCompile(`^(\d{13}|\d{10}(\.\d+)?|\d{4}[-/]\d\d[-/]\d\d.*)$`), regexp.MustCompile(` \d+-\d+$`)
	t := table.NewReader(bytes.NewReader(head), &table.Book{})
	t.NoHeader()
	url := -1
	for range rowsExamined {
		cells, err := t.Next()
		if err != nil {
			break
		}
		success := slices.IndexFunc(cells, func(c []byte) bool { return string(c) == "true" || string(c) == "false" })
		if success < firstOptional || !stamp.Match(cells[0]) || !table.Digits(bytes.TrimPrefix(cells[1], []byte("-"))) {
			if !ok && string(cells[0]) != "0" { // a header, or another kind of file
				break
			}
			continue
		}
		if at := slices.IndexFunc(cells[success:], func(c []byte) bool { return bytes.Contains(c, []byte("://")) }); at >= 0 && cells[success][0] == 't' {
			url = success + at
		}
		if ok {
			continue
		}
		columns := fmt.Sprintf("start=1,latency=2:ms,label=3,ok=%d", success+1)
		user := slices.IndexFunc(cells[firstOptional:success], thread.Match) + firstOptional
		if user >= firstOptional {
			columns += fmt.Sprintf(",user=%d", user+1)
		}
		message := success // a column that marks no transaction, if responseMessage is missing
		if user == 5 || user < firstOptional && success > 4 {
			message = 4
		}
		if columns += fmt.Sprintf(",message=%d", message+1); len(cells) == defaultWidth && success == 7 {
			columns += ",url=14,first_byte=15,idle=16,connect=17"
		}
		m, ok = mustMap(columns), true
	}
	if url >= 0 && !m.has(roleURL) {
		m[roleURL].name = fmt.Sprint(url + 1)
	}
	return m, ok
}

// addJMeterColumns completes a user's mapping of the JMeter log that starts with head.
func (m *mapping) addJMeterColumns(head []byte) {
	known, headerless := headerlessJMeter(head)
	if !headerless {
		known = jmeterMapping()
	}
	if m.isNumbered() != headerless {
		return
	}
	for role := roleUser; role < numRoles; role++ {
		if !m.has(role) {
			m[role] = known[role]
		}
	}
}

// sample returns the current row of a JMeter log.
func (r *mappedReader) sample(q request) *jmeterSample {
	role := roleStart
	if !r.has(roleStart) {
		role = roleEnd
	}
	stamp := r.get(role)
	return &jmeterSample{
		rounded: q.stamp%time.Second == 0 && !bytes.ContainsAny(stamp, ".,") && (r.mapping[role].unit == time.Second || !table.Digits(stamp)),
		request: q, name: r.get(roleLabel), message: r.get(roleMessage), thread: r.get(roleUser), idle: milliseconds(r.get(roleIdle)),
		noMessage: r.at[roleMessage] < 0 || r.at[roleMessage] == r.at[roleOK],
		traffic:   !isEmpty(r.get(roleURL)) || isPositive(r.get(roleFirstByte)) || isPositive(r.get(roleConnect)),
	}
}
