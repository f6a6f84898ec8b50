package requestlog

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/internal/suggest"
	"nines/internal/table"
)

// The roles that a column of a CSV log can have.
const (
	roleStart = iota
	roleEnd
	roleDue // the intended start
	roleLatency
	roleOK
	roleStatus
	roleError
	roleMethod
	roleUser
	roleLabel
	// The remaining roles are those of a JMeter log, which is any log with a roleMessage.
	roleMessage // responseMessage, which marks the rows of transaction controllers
	roleURL
	roleFirstByte
	roleConnect
	roleIdle
	numRoles
)

var roleNames = [numRoles]string{"start", "end", "due", "latency", "ok", "status", "error", "method", "user", "label", "message", "url", "first_byte", "connect", "idle"}

// A mapping gives the column of each role.
type mapping [numRoles]column

type column struct {
	name     string        // normalized, or a number from 1; empty if no column has the role
	unit     time.Duration // 0 if it must be inferred from the cells
	success  string        // for roleOK, the value that means success, or empty for true; for roleStatus, the accepted redirect
	optional bool
	// unitDoubtful means that unit is only a format's default, which the magnitude of a Unix time overrides.
	unitDoubtful bool
}

const mappingExample = "start=time,latency=took:ms,status=code"

// parseMapping parses a list of ROLE=COLUMN, in which a time can end in :UNIT, ok in :VALUE, and status in :3xx.
func parseMapping(text string) (m mapping, err error) {
	for item := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(item, "=")
		name = strings.TrimSpace(name)
		role := slices.Index(roleNames[:], name)
		c := parseColumn(role, value)
		switch {
		case c.name == "":
			return m, fmt.Errorf("%q names no column: want ROLE=COLUMN, as in %s", item, mappingExample)
		case role < 0:
			return m, suggest.Unknown("role", name, roleNames[:roleMessage])
		case m.has(role):
			return m, fmt.Errorf("%s is given twice", name)
		}
		m[role] = c
	}
	times, numbered, named := 0, false, false
	for role, c := range m {
		if c.name != "" && role <= roleLatency && role != roleDue {
			times++
		}
		numbered, named = numbered || c.number() > 0, named || c.name != "" && c.number() == 0
	}
	switch {
	case times != 2:
		return m, errors.New("want exactly two of start, end and latency, as in " + mappingExample)
	case numbered && named:
		return m, errors.New("want either names or numbers for all columns")
	}
	return m, nil
}

func parseColumn(role int, text string) (c column) {
	name, suffix, _ := strings.CutLast(text, ":")
	suffix = strings.TrimSpace(suffix)
	switch {
	case role == roleOK, role == roleStatus && (suffix == anyRedirect || len(suffix) == 3 && suffix[0] == '3'):
		c.success = suffix
	case role <= roleLatency && table.Unit(suffix) != 0:
		c.unit = table.Unit(suffix)
	default:
		name = text
	}
	c.name = table.NormalizeName(name)
	if _, unit, ok := strings.CutLast(c.name, "_"); ok && c.unit == 0 {
		c.unit = table.Unit(unit)
	}
	return c
}

// mustMap parses the mapping of a known format.
func mustMap(text string) mapping {
	m, err := parseMapping(text)
	if err != nil {
		panic(err)
	}
	return m
}

// optional returns a copy of the mapping in which the columns of the given roles may be missing.
func (m mapping) optional(roles ...int) mapping {
	for _, role := range roles {
		m[role].optional = true
	}
	return m
}

// withDefaultUnit returns a copy of the mapping in which the start is in the given unit, unless it is a Unix
// time in another one.
func (m mapping) withDefaultUnit(unit time.Duration) mapping {
	m[roleStart].unit, m[roleStart].unitDoubtful = unit, true
	return m
}

func (m mapping) has(role int) bool { return m[role].name != "" }

// hasResult reports whether a column says if a request succeeded.
func (m mapping) hasResult() bool { return m.has(roleOK) || m.has(roleStatus) || m.has(roleError) }

// isNumbered reports whether the columns are given by number.
func (m mapping) isNumbered() bool { return max(m[roleStart].number(), m[roleEnd].number()) > 0 }

// addResult adds the columns of another mapping that give the result, and reports whether that was possible.
func (m *mapping) addResult(from mapping) bool {
	if m.isNumbered() == from.isNumbered() {
		copy(m[roleOK:roleError+1], from[roleOK:])
	}
	return m.hasResult()
}

// number returns the column's position, from 1, or 0 if it is given by name.
func (c column) number() int {
	n, _ := strconv.Atoi(c.name) // Atoi returns 0 if the column is given by name
	return max(0, n)
}
