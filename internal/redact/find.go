package redact

import (
	"regexp"
	"slices"
	"strings"
)

// A finder locates the secrets in a text by their syntax. It does not parse the text, because a
// command may be nested in a shell script, a fault, YAML and JSON, or be malformed: it looks at
// each name, and at what follows the name.
type finder struct {
	text  string
	found []span
	flags map[string]syntax // the secret flags of the most recently named client tool
	redis bool              // the line is a Redis command or ACL rule
	// harmless, if not nil, reports whether what stands in the place of a secret is none.
	harmless func(span) bool
}

// find returns the spans of the secrets in a text. They may overlap.
func find(text string) []span { return findExcept(text, nil) }

// findExcept is like [find], but passes over the spans that are harmless, and searches within them.
func findExcept(text string, harmless func(span) bool) []span {
	f := &finder{text: text, harmless: harmless}
	for i := 0; i < len(text); {
		end := i
		for end < len(text) && isNameByte(text[end]) {
			end++
		}
		if end > i {
			if len(f.found) == 0 || f.found[len(f.found)-1].to <= i {
				f.name(i, end)
			}
			i = end
			continue
		}
		switch text[i] {
		case '\n':
			if i == 0 || text[i-1] != '\\' {
				f.flags, f.redis = nil, false
			}
		case '>':
			if f.redis && i > 0 && strings.IndexByte(blanks+`"'`, text[i-1]) >= 0 && !strings.HasPrefix(text[i+1:], "/") {
				f.add(f.value(i+1, false))
			}
		}
		i++
	}
	f.urls()
	f.formats()
	return f.found
}

func (f *finder) add(s span) {
	if s.to > s.from && !notSecret.MatchString(f.text[s.from:s.to]) && (f.harmless == nil || !f.harmless(s)) {
		f.found = append(f.found, s)
	}
}

// name examines the name at text[from:to], and records a secret that follows it.
func (f *finder) name(from, to int) {
	name := strings.ToLower(f.text[from:to])
	before, rest := byte('\n'), f.text[to:]
	if from > 0 {
		before = f.text[from-1]
	}
	wholeArg := before == argSep[0]
	if flags := shortFlags(name); flags != nil {
		f.flags, f.redis = flags, flags["-a"] != 0
	}
	switch secret := isSecretName(name); {
	case (before == '?' || before == '&') && strings.HasPrefix(rest, "=") && (secret || slices.Contains(queryNames, lastWord(name))):
		s := f.value(to+1, false)
		if n := strings.IndexAny(f.text[s.from:s.to], "&#"); n >= 0 {
			s.to = s.from + n
		}
		f.add(s)
	case secret && strings.HasPrefix(rest, "="):
		directory := strings.HasSuffix(name, "pwd") && strings.HasPrefix(rest, "=/")
		if block := name == "authorization" && strings.HasPrefix(rest, "={"); !directory && !block {
			f.add(f.credentials(name, f.value(to+1, wholeArg)))
		}
	case lastWord(name) == "user" && strings.HasPrefix(rest, "="):
		f.add(f.password(f.value(to+1, wholeArg)))
	case name[0] == '-':
		f.flag(from, to, secret)
	case secret && f.keyed(from, to, name):
	default:
		f.directive(from, to, name)
	}
}

// flag handles a flag whose value is the next argument, or is attached to its letter.
func (f *finder) flag(from, to int, secret bool) {
	flag := f.text[from:to]
	how := f.flags[flag]
	switch {
	case secret:
		how = wholeValue
	case lastWord(flag) == "user":
		how, f.redis = afterColon, f.redis || f.flags == nil // the flag may also begin an ACL rule: redis-server --user NAME on >SECRET
	case len(flag) > 2 && f.flags["-u"] == afterColon && strings.Trim(flag, "-sSfkLviI") == "u": // combined short flags, as in curl -su
		how = afterColon
	}
	var s span
	switch attached := len(flag) >= 2 && to > from+2 || to < len(f.text) && !f.endsValue(to); {
	case how != 0 && how != attachedOnly:
		s = f.next(to)
	case len(flag) >= 2 && f.flags[flag[:2]] != 0 && (attached || strings.HasPrefix(f.text[to:], "'") || strings.HasPrefix(f.text[to:], `"`)):
		how, s = f.flags[flag[:2]], f.value(from+2, from > 0 && f.text[from-1] == argSep[0])
	}
	if how == afterColon {
		s = f.password(s)
	}
	f.add(s)
}

// keySeparator follows a key in YAML, JSON, an HTTP header, or an INI-style file.
var keySeparator = regexp.MustCompile(`^(?:\\*["'])?(?:[ \t]*:|[ \t]+=)[ \t]*`)

// keyed handles `name: SECRET` and `name = SECRET`, and reports whether the text has that form.
func (f *finder) keyed(from, to int, name string) bool {
	sep := keySeparator.FindString(f.text[to:])
	if sep == "" {
		return false
	}
	at := to + len(sep)
	lead := strings.TrimRight(f.text[:from], " \t")
	opener := byte('\n')
	if lead != "" {
		opener = lead[len(lead)-1]
	}
	switch {
	case strings.IndexByte("\n-<>#"+argSep, opener) >= 0:
		f.add(f.credentials(name, f.line(at, from)))
	case (opener == '"' || opener == '\'') && sep[0] == ':': // a quoted header
		f.add(f.credentials(name, f.until(at, string(opener)+"\n")))
	case strings.IndexByte(`{,"'`, opener) >= 0, strings.Contains(sep, "="), name == "authorization", strings.ContainsAny(name, "-_"):
		s := f.value(at, false)
		if authScheme.MatchString(f.text[s.from:]) {
			s = f.next(s.to)
		}
		f.add(s)
	} // otherwise it is prose, as in "wrong password: connection closed"
	return true
}

var authScheme = regexp.MustCompile(`^(?i:basic|bearer|token|digest|apikey|negotiate) +`)

// credentials narrows the span of an Authorization header's value, so that its scheme, such as Bearer,
// is not masked.
func (f *finder) credentials(name string, s span) span {
	if strings.HasSuffix(name, "authorization") {
		s.from += len(authScheme.FindString(f.text[s.from:s.to]))
	}
	return s
}

// directive handles keywords that are followed by a secret without punctuation: Redis
// configuration and commands, SQL, ZooKeeper's addauth, and bearer tokens.
func (f *finder) directive(from, to int, name string) {
	switch name {
	case "requirepass", "masterauth", "primaryauth", "sentinel-pass", "tls-key-file-pass", "tls-client-key-file-pass":
		f.add(f.next(to))
	case "auth-pass": // sentinel auth-pass MASTER SECRET, or SENTINEL SET MASTER auth-pass SECRET
		f.add(f.lastOfTwo(to))
	case "auth": // AUTH [USER] SECRET
		if f.redis {
			f.add(f.lastOfTwo(to))
		}
	case "user", "setuser":
		f.redis = f.redis || name == "setuser" || from == 0 || f.text[from-1] == '\n'
	case "digest":
		f.add(f.password(f.next(to)))
	case "bearer":
		if s := f.next(to); s.to-s.from >= 8 {
			f.add(s)
		}
	case "password", "by":
		sql := name == "password" || strings.HasSuffix(strings.ToLower(f.text[max(0, from-11):from]), "identified ")
		if s := f.next(to); sql && s.from > to && f.text[s.from-1] == '\'' {
			f.add(s)
		}
	}
}

func (f *finder) lastOfTwo(at int) span {
	first := f.next(at)
	if second := f.next(first.to); first.to > first.from && second.to > second.from {
		return second
	}
	return first
}

// password narrows USER:PASSWORD to the password. A numeric UID:GID has none.
func (f *finder) password(s span) span {
	user, _, ok := strings.Cut(f.text[s.from:s.to], ":")
	if !ok || user != "" && strings.Trim(user, digits) == "" {
		return span{}
	}
	return span{s.from + len(user) + 1, s.to}
}

// userinfo matches what precedes the host in a URL, or in an address without a scheme. A password
// that was not percent-encoded may contain @ and /.
var userinfo = regexp.MustCompile(`(?:([A-Za-z][A-Za-z0-9+.-]*)://)?([\w.%+~@-]*)(?::([^\s\x00"]*))?@`)

// tokenSchemes are those in whose URLs a user name without a password is a token.
var tokenSchemes = []string{"http", "https", "nats", "tls", "ws", "wss", "redis", "rediss", "valkey"}

var (
	portAndPath = regexp.MustCompile(`^\d+[/?,]`)
	nextURL     = regexp.MustCompile(`[,;=][A-Za-z][A-Za-z0-9+.-]*://`)
)

func (f *finder) urls() {
	for at := 0; strings.Contains(f.text[at:], "@"); {
		end := len(f.text)
		if m := nextURL.FindStringIndex(f.text[at:]); m != nil {
			end = at + m[0] + 1
		}
		part := f.text[at:end]
		for _, m := range userinfo.FindAllStringSubmatchIndex(part, -1) {
			switch {
			case m[6] < 0:
				if m[2] >= 0 && slices.Contains(tokenSchemes, strings.ToLower(part[m[2]:m[3]])) {
					f.add(span{at + m[4], at + m[5]})
				}
			case portAndPath.MatchString(part[m[6]:m[7]]), strings.HasPrefix(part[m[1]:], "sha256:"): // an @ in a path; an image digest
			case m[2] < 0 && strings.Contains(part[m[6]-1:m[7]], "://"): // the scheme of a URL with an @ after its host
			default:
				f.add(span{at + m[6], at + m[7]})
			}
		}
		at = end
	}
}

// selfEvident matches secrets that are recognizable by their format alone. Each pattern is tried only on
// a text that contains its hint.
var selfEvident = []struct {
	hint    string
	pattern *regexp.Regexp
}{
	{"PRIVATE KEY-----", regexp.MustCompile(`-----BEGIN [A-Z ]*PRIVATE KEY-----\s*([^-\x00]*[^-\s\x00])`)},
	{"eyJ", regexp.MustCompile(`\b(eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)`)},
	{"hooks.slack.com", regexp.MustCompile(`hooks\.slack\.com/services/([\w/]+)`)},
}

func (f *finder) formats() {
	for _, format := range selfEvident {
		if strings.Contains(f.text, format.hint) {
			for _, m := range format.pattern.FindAllStringSubmatchIndex(f.text, -1) {
				f.add(span{m[2], m[3]})
			}
		}
	}
}
