package requestlog

import (
	"bufio"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"time"

	"nines/internal/table"
)

// readJMeterXML reads a JMeter log in XML. Each sample is an element, which contains its sub-results or, for
// a transaction, its children.
func (l *Log) readJMeterXML(in *bufio.Reader) error {
	source := &lenientXML{in: in, line: 1, forbidden: regexp.MustCompile(`^(?i)#(x1?[0-9a-f]|xfff[ef]|[12]?[0-9]|3[01]);`)}
	decoder, j := xml.NewDecoder(source), l.newJMeterSamples()
	var open []*jmeterSample
	closed := false // JMeter ends the document when the test ends
	for !l.book.Enough(source.line) {
		token, err := decoder.RawToken()
		switch {
		case source.err != nil && !errors.Is(source.err, io.EOF):
			return source.err
		case err != nil && source.err != nil:
			if !errors.Is(err, io.EOF) {
				l.noteTruncated(source.line)
			} else if !closed {
				l.cutOff("the file lacks </testResults>, so the end of the test is missing")
			}
			j.finish()
			return nil
		case err != nil:
			l.book.Add(source.line, 0, "", "the XML is not well-formed")
			decoder, open, source.inTag = xml.NewDecoder(source), nil, false
		}
		switch e := token.(type) {
		case xml.EndElement:
			if closed = e.Name.Local == "testResults"; isSample(e.Name) && len(open) > 0 {
				open = open[:len(open)-1]
			}
		case xml.StartElement:
			if !isSample(e.Name) {
				break
			}
			s, ok := l.xmlSample(source.line, e)
			if ok && len(open) > 0 && s.stamp > open[0].stamp+open[0].latency+open[0].idle+time.Second {
				open = nil // the file was cut off inside a sample, and a later run appended to it
			}
			nested := len(open) > 0 && !open[len(open)-1].isTransaction()
			if open = append(open, s); ok && nested {
				l.omit(subResult)
			} else if ok {
				if err := j.addSample(source.line, s); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func isSample(name xml.Name) bool { return name.Local == "httpSample" || name.Local == "sample" }

func (l *Log) xmlSample(line int, e xml.StartElement) (s *jmeterSample, ok bool) {
	get := func(name string) []byte {
		for _, a := range e.Attr {
			if a.Name.Local == name {
				return []byte(a.Value)
			}
		}
		return nil
	}
	stamp, success := get("ts"), string(get("s"))
	s = &jmeterSample{
		name: get("lb"), message: get("rm"), noMessage: get("rm") == nil, idle: milliseconds(get("it")),
		traffic: e.Name.Local == "httpSample" || isPositive(get("lt")) || isPositive(get("ct")),
	}
	s.request = request{outcome: outcomeOf(success == "true"), user: l.user(get("tn")), label: l.labels.of(nil, s.name)}
	var validStamp, validLatency bool
	s.stamp, validStamp = table.ParseTime(stamp, time.Millisecond, false)
	s.latency, validLatency = table.ParseTime(get("t"), time.Millisecond, false)
	if ok = validStamp && validLatency && stamp != nil && get("t") != nil && (success == "true" || success == "false"); !ok {
		l.book.Add(line, 0, "", "the sample lacks a valid ts, t or s attribute: want its timestamp, its elapsed time and its success")
	}
	return s, ok
}

// lenientXML passes on only the tags of a document, and counts its lines. That hides what JMeter writes and
// XML 1.0 forbids: the declaration of version 1.1, and binary responses. Forbidden characters in an attribute
// become spaces.
type lenientXML struct {
	in        *bufio.Reader
	forbidden *regexp.Regexp // a reference to such a character, after its ampersand
	line      int
	err       error
	inTag     bool
	quote     byte // the quote that began the current attribute value, or 0
}

func (x *lenientXML) ReadByte() (c byte, _ error) {
	for {
		if c, x.err = x.in.ReadByte(); x.err != nil {
			return 0, x.err
		}
		if c == '\n' {
			x.line++
		}
		if x.inTag {
			return x.withinTag(c), nil
		}
		if c != '<' {
			continue
		}
		if next, _ := x.in.Peek(1); string(next) != "?" {
			x.inTag, x.quote = true, 0
			return c, nil
		}
	}
}

func (x *lenientXML) withinTag(c byte) byte {
	const longestReference = len("#xffff;")
	switch {
	case c < ' ':
		return ' '
	case c == '&':
		if next, _ := x.in.Peek(longestReference); x.forbidden.Match(next) {
			return ' '
		}
	case c == x.quote:
		x.quote = 0
	case x.quote == 0 && (c == '"' || c == '\''):
		x.quote = c
	case x.quote == 0 && c == '>':
		x.inTag = false
	}
	return c
}

// Read is not called by the decoder, which prefers ReadByte.
func (x *lenientXML) Read(b []byte) (int, error) { return x.in.Read(b) }
