package httpclient

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"nines/adapters/server/wire"
)

// A response is the status and the complete body of an HTTP response.
type response struct {
	status   int
	body     []byte
	location string
}

// String returns the status and the beginning of the body, on one line.
func (r *response) String() string {
	if len(r.body) == 0 || r.status/100 == 3 && r.location != "" { // the body of a redirect repeats its target, with any secret in it
		return fmt.Sprintf("status %d", r.status)
	}
	return fmt.Sprintf("status %d: %s", r.status, excerpt(string(r.body)))
}

// refuse returns err as the reason why the response is no success.
func (r *response) refuse(err error) error { return &wire.ResponseError{Status: r.status, Err: err} }

// excerpt shortens a server's text to one printable line.
func excerpt(text string) string {
	const maxLength = 200
	if len(text) > maxLength {
		// Cut between words, because part of a secret would not be redacted.
		text = strings.ToValidUTF8(text[:1+strings.LastIndexAny(text[:maxLength], " \t\n\"',;<>{}")], "") + "…"
	}
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !strconv.IsPrint(r) }), " ")
}

// A selector is a compiled [wire.Response].
type selector struct {
	status        int
	match, unless *regexp.Regexp // may be nil
}

func compileSelector(source *wire.Response) (*selector, error) {
	if source == nil {
		return nil, nil
	}
	match, err1 := compilePattern(source.Match)
	unless, err2 := compilePattern(source.Unless)
	if source.Status == 0 && source.Match == "" {
		return nil, errors.New("a response needs a status or a match")
	}
	return &selector{source.Status, match, unless}, errors.Join(err1, err2)
}

func compilePattern(text string) (*regexp.Regexp, error) {
	if text == "" {
		return nil, nil
	}
	return regexp.Compile(text)
}

// selects reports whether r is one of the selected responses. A nil selector selects none.
func (s *selector) selects(r *response) bool {
	return s != nil && (s.status == 0 || s.status == r.status) &&
		(s.match == nil || s.match.Match(r.body)) && (s.unless == nil || !s.unless.Match(r.body))
}

// check returns an error unless the response means that the request succeeded.
func (q *request) check(r *response) error {
	switch {
	case r.status/100 != 2:
		return r.refuse(errors.New(r.String()))
	case q.match != nil && !q.match.Match(r.body):
		return r.refuse(fmt.Errorf("the response does not match %#q: %s", q.match, r))
	}
	return nil
}

// value returns the ID of the value in a successful response to a read. The value is at the JSON path,
// or else the first group of the pattern, or else the whole body.
func (q *request) value(r *response) (uint64, error) {
	text := string(r.body)
	switch {
	case q.jsonPath != "":
		var err error
		if text, err = stringAt(r.body, q.jsonPath); err != nil {
			return 0, r.refuse(fmt.Errorf("%w: %s", err, r))
		}
	case q.match != nil && q.match.NumSubexp() > 0:
		text = q.match.FindStringSubmatch(text)[1]
	}
	id, ok := decodeValue(text)
	if !ok {
		return 0, r.refuse(fmt.Errorf("read %#q, which is no value that nines wrote", excerpt(text)))
	}
	return id, nil
}

// stringAt returns the string at a path of member names and array indexes, such as kvs.0.value.
func stringAt(document []byte, path string) (string, error) {
	var v any
	if json.Unmarshal(document, &v) != nil {
		return "", errors.New("the response is not JSON")
	}
	for step := range strings.SplitSeq(path, ".") {
		switch parent := v.(type) {
		case map[string]any:
			v = parent[step]
		case []any:
			v = nil
			if i, err := strconv.Atoi(step); err == nil && 0 <= i && i < len(parent) {
				v = parent[i]
			}
		default:
			v = nil
		}
	}
	text, ok := v.(string)
	if !ok {
		return "", fmt.Errorf("the response has no string at %s", path)
	}
	return text, nil
}
