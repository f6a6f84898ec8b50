package redact

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Secrets are the secret values in the input of one command. Each value that [Secrets.Hide]
// replaces gets a numbered placeholder, REDACTED_1, so that texts that differ only in a secret
// stay different. The number says nothing about the value.
//
// The zero value is empty. It is safe for concurrent use. A nil *Secrets masks and hides, and
// remembers nothing from one call to the next.
type Secrets struct {
	mu     sync.RWMutex
	values map[string]string // secret values, by placeholder
	masks  map[string]string // replacement texts, by each spelling of each secret value
}

func (s *Secrets) orEmpty() *Secrets {
	if s == nil {
		return new(Secrets)
	}
	return s
}

type contextKey struct{}

// NewContext returns a context that carries the secrets.
func NewContext(ctx context.Context, s *Secrets) context.Context {
	return context.WithValue(ctx, contextKey{}, s)
}

// FromContext returns the secrets of the context, or an empty set.
func FromContext(ctx context.Context) *Secrets {
	s, _ := ctx.Value(contextKey{}).(*Secrets)
	return s.orEmpty()
}

// Text masks the secrets that [Text] recognizes, and all known values.
func (s *Secrets) Text(text string) string {
	return s.mask(text, func(s *Secrets) []span { return append(find(text), s.occurrences(text)...) })
}

// Known masks only the known values, for text that [Secrets.Text] has masked before they were known.
func (s *Secrets) Known(text string) string {
	return s.mask(text, func(s *Secrets) []span { return s.occurrences(text) })
}

// mask replaces the spans that locate returns, which it calls with the secrets locked.
func (s *Secrets) mask(text string, locate func(*Secrets) []span) string {
	s = s.orEmpty()
	s.mu.RLock()
	defer s.mu.RUnlock()
	return replace(text, locate(s), func(secret string) string {
		if mask, ok := s.masks[secret]; ok {
			return mask
		}
		return Mask
	})
}

// Args is like the function [Args], but also masks all known values.
func (s *Secrets) Args(args []string) []string { return mapArgs(args, s.Text) }

// Learn remembers the secrets in a text, so that they are masked wherever they appear.
func (s *Secrets) Learn(text string) {
	s = s.orEmpty()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.learn(text)
}

// Add remembers a secret that nines generated or received, and reports whether it is new.
func (s *Secrets) Add(value string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, known := s.masks[value]
	s.remember(value, Mask)
	return !known
}

// LearnArgs is [Secrets.Learn] for arguments or environment entries.
func (s *Secrets) LearnArgs(args []string) { s.Learn(joinArgs(args)) }

func (s *Secrets) learn(text string) {
	comment := func(at span) bool {
		return strings.HasPrefix(strings.TrimSpace(lineBefore(text, at)), "#") && isProse(text, at)
	}
	for _, at := range merge(findExcept(text, comment)) {
		s.remember(text[at.from:at.to], Mask)
	}
}

// Hide replaces the secrets in a text by numbered placeholders.
func (s *Secrets) Hide(text string) string { return s.hide(text, func(span) bool { return false }) }

// hide is like [Secrets.Hide], but leaves the secrets for which keep returns true.
func (s *Secrets) hide(text string, keep func(span) bool) string {
	s = s.orEmpty()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.learn(text)
	spans := slices.DeleteFunc(append(find(text), s.occurrences(text)...), keep)
	for i := range spans { // a digit after a placeholder would change its number
		spans[i].to = len(text) - len(strings.TrimLeft(text[spans[i].to:], digits))
	}
	return replace(text, spans, s.placeholderFor)
}

// HideArgs is [Secrets.Hide] for the arguments of a command.
func (s *Secrets) HideArgs(args []string) []string { return mapArgs(args, s.Hide) }

func (s *Secrets) placeholderFor(secret string) string {
	for n := 1; ; n++ {
		p := Mask + "_" + strconv.Itoa(n)
		if value, taken := s.values[p]; !taken || value == secret {
			s.set(p, secret)
			return p
		}
	}
}

// Set gives a placeholder its value.
func (s *Secrets) Set(placeholder, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.set(placeholder, value)
}

func (s *Secrets) set(placeholder, value string) {
	if s.values == nil {
		s.values = make(map[string]string)
	}
	s.values[placeholder] = value
	s.remember(value, placeholder)
	s.masks[value] = placeholder
}

func (s *Secrets) remember(value, mask string) {
	if s.masks == nil {
		s.masks = make(map[string]string)
	}
	for _, spelling := range spellings(value) {
		if old, ok := s.masks[spelling]; !ok || old == Mask {
			s.masks[spelling] = mask
		}
	}
}

var placeholder = regexp.MustCompile(Mask + `_\d+`)

// Placeholders lists the numbered placeholders in a text, each once.
func Placeholders(text string) (all []string) {
	for _, p := range placeholder.FindAllString(text, -1) {
		if !slices.Contains(all, p) {
			all = append(all, p)
		}
	}
	return all
}

// Missing lists the placeholders in a text whose values are not known.
func (s *Secrets) Missing(text string) []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.DeleteFunc(Placeholders(text), func(p string) bool { return s.values[p] != "" })
}

// complete fails if the value of a placeholder in the text is not known.
func (s *Secrets) complete(text string) error {
	if missing := s.Missing(text); len(missing) > 0 {
		return fmt.Errorf("the scenario contains redacted secrets whose values were not supplied: %s", strings.Join(missing, ", "))
	}
	return nil
}

// reveal replaces placeholders by their values.
func (s *Secrets) reveal(text string) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return placeholder.ReplaceAllStringFunc(text, func(p string) string { return s.values[p] })
}

// Writer returns a writer that masks each write as a [Secrets.Message], so it is for whole lines or messages.
func (s *Secrets) Writer(w io.Writer) io.Writer { return writer{s, w} }

type writer struct {
	secrets *Secrets
	to      io.Writer
}

func (w writer) Write(b []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.secrets.Message(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Values shorter than this are not searched for in other text. Masking every "ok" or "5000" would
// damage the text, and reveal the value.
const (
	minLength = 4
	minDigits = 6
)

// defaultPasswords are not searched for in other text either: they are also the names of
// products, users and nodes.
var defaultPasswords = []string{
	"admin", "default", "etcd", "guest", "leader", "mysql", "nats", "nines", "pass", "password", "patroni",
	"postgres", "postgresql", "redis", "root", "secret", "test", "token", "user", "valkey", "zookeeper",
}

// occurrences finds the known values in a text. A value that could be part of an ordinary word or
// number, such as "sesame", counts only where it stands alone.
func (s *Secrets) occurrences(text string) (found []span) {
	for value := range s.masks {
		number := strings.Trim(value, digits) == ""
		if len(value) < minLength || number && len(value) < minDigits || slices.Contains(defaultPasswords, value) {
			continue
		}
		anywhere := len(value) >= 10 || len(value) >= 6 && strings.ContainsAny(value, digits) && !number
		for at := 0; ; at++ {
			n := strings.Index(text[at:], value)
			if n < 0 {
				break
			}
			at += n
			end := at + len(value)
			starts := at == 0 || !isAlphanumeric(text[at-1]) || at > 1 && text[at-2] == '\\'
			if anywhere || starts && (end == len(text) || !isAlphanumeric(text[end])) {
				found = append(found, span{at, end})
			}
		}
	}
	return found
}

var (
	unescaper = strings.NewReplacer(`'\''`, `'`, `''`, `'`, `\\`, `\`, `\"`, `"`, `\'`, `'`, `\ `, ` `, `\$`, `$`)
	escaper   = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
)

// spellings are the forms in which a value may be repeated: with the escapes of its source
// removed, with those of a URL, JSON or a Go string added, and line by line.
func spellings(value string) []string {
	plain := []string{value, unescaper.Replace(value), unescaper.Replace(unescaper.Replace(value))}
	if decoded, err := url.PathUnescape(value); err == nil {
		plain = append(plain, decoded)
	}
	all := slices.Clone(plain)
	for _, v := range plain {
		quoted := strconv.Quote(v)
		encoded, _ := json.Marshal(v) // cannot fail for a string
		all = append(all, quoted[1:len(quoted)-1], string(encoded[1:len(encoded)-1]), escaper.Replace(v), url.QueryEscape(v))
		for line := range strings.Lines(v) {
			all = append(all, strings.TrimSpace(line))
		}
	}
	return all
}

// encoded is the form in which secrets are sent to another process.
type encoded struct{ Values, Masks map[string]string }

// Encode returns the secrets as one line, for a pipe to a child process. It is nil if there are none.
func (s *Secrets) Encode() []byte {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if len(s.masks) == 0 {
		return nil
	}
	line, _ := json.Marshal(encoded{s.values, s.masks}) // cannot fail for maps of strings
	return append(line, '\n')
}

// Decode adds the secrets in a line from [Secrets.Encode].
func (s *Secrets) Decode(line []byte) error {
	var e encoded
	if json.Unmarshal(line, &e) != nil { // Unmarshal's error is dropped, because it may quote a secret
		return fmt.Errorf("decode secrets: malformed line of %d bytes", len(line))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.masks == nil {
		s.masks = make(map[string]string)
	}
	maps.Copy(s.masks, e.Masks)
	for p, value := range e.Values {
		s.set(p, value)
	}
	return nil
}
