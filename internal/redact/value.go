package redact

import (
	"regexp"
	"strings"
)

// This file finds where a value ends. A span never includes the quotes around a value, so that
// the text keeps its structure when the span is replaced.

const (
	blanks = " \t\r\n" + argSep
	digits = "0123456789"
)

func isAlphanumeric(b byte) bool {
	return 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' || '0' <= b && b <= '9'
}

func isNameByte(b byte) bool { return isAlphanumeric(b) || b == '_' || b == '-' || b == '.' }

var (
	// argGap separates two arguments of a command line, or two items of a YAML or JSON list.
	argGap = regexp.MustCompile(`^(?:\x00|(?:\\*["'])?(?:,[ \t]*|\n[ \t]*- +)|(?:[ \t]|\\\n)+)`)
	// openingQuote matches the quote that opens a value. The quote may be escaped, if the text is itself
	// within quotes, or doubled, as in YAML.
	openingQuote = regexp.MustCompile(`^(?:\\*"|'\\''|''|\\*')`)
	// nextPair matches the start of the next NAME=VALUE pair in a connection string or an option list,
	// which ends the current value.
	nextPair = regexp.MustCompile(`^[;,&][A-Za-z][\w .-]{0,40}=`)
)

// next returns the span of the argument after the one that ends at the offset. The span is empty if that
// argument is a flag.
func (f *finder) next(at int) span {
	gap := argGap.FindString(f.text[at:])
	at += len(gap)
	inList := !strings.Contains(gap, ",") || strings.Contains(f.text[:at], "[")
	if gap == "" || !inList || strings.HasPrefix(f.text[at:], "-") {
		return span{}
	}
	if gap == argSep {
		return f.until(at, argSep)
	}
	return f.value(at, false)
}

// value returns the span of the quoted or bare value at the offset. If wholeArg is set, the value
// extends to the end of the argument.
func (f *finder) value(at int, wholeArg bool) span {
	if wholeArg {
		return f.until(at, argSep)
	}
	if quote := openingQuote.FindString(f.text[at:]); quote != "" {
		return f.quoted(at+len(quote), quote)
	}
	end := at
	for end < len(f.text) && !f.endsValue(end) {
		if f.text[end] == '\\' && end+1 < len(f.text) && f.text[end+1] != argSep[0] {
			end++
		}
		end++
	}
	return span{at, at + len(trimTrailing(f.text[at:end]))}
}

// maxNesting bounds the escapes and closing brackets that are looked at, which keeps the scan linear.
const maxNesting = 16

// trimTrailing removes the punctuation of the surrounding text from the end of a bare value.
func trimTrailing(value string) string {
	for range maxNesting {
		if value = strings.TrimRight(value, " \t"); value == "" || !isTrailing(value) {
			break
		}
		value = value[:len(value)-1]
	}
	return value
}

// endsValue reports whether a bare value ends before the offset.
func (f *finder) endsValue(at int) bool {
	rest := f.text[at:]
	head := rest[:min(len(rest), maxNesting)]
	if n := len(head) - len(strings.TrimLeft(head, `\`)); n < len(rest) && (rest[n] == '"' || rest[n] == '\'') {
		return closes(rest[n+1:])
	}
	return strings.IndexByte(blanks, rest[0]) >= 0 || strings.IndexByte(";,&", rest[0]) >= 0 && nextPair.MatchString(rest)
}

// closes reports whether a quote that is followed by rest is the closing quote of a value, rather than
// part of the value.
func closes(rest string) bool {
	return rest == "" || strings.IndexByte(blanks+`,;:)]}&|"'`, rest[0]) >= 0 || strings.HasPrefix(rest, `\"`) || strings.HasPrefix(rest, `\n`)
}

// isTrailing reports whether the last byte of a bare value is punctuation of the text around it.
func isTrailing(value string) bool {
	last := value[len(value)-1:]
	if i := strings.Index(")]}", last); i >= 0 {
		return strings.Count(value, last) > strings.Count(value, "([{"[i:i+1])
	}
	return last == "," || last == ";"
}

// quoted returns the span of the value that starts at the offset, after its opening quote. If the quote
// is never closed, the value is the rest of the line.
func (f *finder) quoted(at int, quote string) span {
	if at == len(f.text) || strings.IndexByte(blanks+")", f.text[at]) >= 0 { // not an opening quote: it closes an earlier string
		return span{}
	}
	for i := at; i < len(f.text) && f.text[i] != '\n' && f.text[i] != argSep[0]; i++ {
		switch {
		case strings.HasPrefix(f.text[i:], quote) && closes(f.text[i+len(quote):]):
			return span{at, i}
		case f.text[i] == '\\' && !strings.HasPrefix(f.text[i+1:], "' ") && !strings.HasPrefix(f.text[i+1:], argSep):
			i++
		}
	}
	return f.until(at, "\n")
}

// until returns the span up to one of the given bytes, or to the end of the argument.
func (f *finder) until(at int, ends string) span {
	n := strings.IndexAny(f.text[at:], ends+argSep)
	if n < 0 {
		n = len(f.text) - at
	}
	value := f.text[at : at+n]
	if ends != argSep {
		value = strings.TrimRight(value, "\\ \t\r")
	}
	return span{at, at + len(value)}
}

var blockHeader = regexp.MustCompile(`^[|>][+-]?$`)

// line returns the span of the value of the configuration key at offset key: the rest of the line
// without its comment, or the indented lines of a YAML block scalar.
func (f *finder) line(at, key int) span {
	if openingQuote.MatchString(f.text[at:]) {
		return f.value(at, false)
	}
	s := f.until(at, "\n")
	value, _, _ := strings.Cut(f.text[s.from:s.to], " #")
	value = trimTrailing(value)
	switch {
	case strings.HasPrefix(value, "{"), strings.HasPrefix(value, "[{"): // nested keys are looked at in turn
		return span{}
	case !blockHeader.MatchString(value):
		return span{at, at + len(value)}
	}
	depth := key - strings.LastIndexAny(f.text[:key], "\n"+argSep) - 1
	var block span
	for at = s.to; strings.HasPrefix(f.text[at:], "\n"+strings.Repeat(" ", depth+1)); at = block.to {
		block.to = f.until(at+1, "\n").to
		if block.from == 0 {
			block.from = block.to - len(strings.TrimLeft(f.text[at+1:block.to], " "))
		}
	}
	return block
}
