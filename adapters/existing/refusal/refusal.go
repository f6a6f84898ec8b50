// Package refusal recognizes the errors with which a server turns a client away because of its
// certificates, credentials or privileges, and says how to fix them. Retrying cannot cure such an error.
//
// The rules match the text of errors, because several client libraries keep only the text of a TLS error.
//
// This package is an implementation detail of nines.
package refusal

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/existing/reconnect"
	"nines/internal/humanize"
	"nines/internal/redact"
)

// An Error is a refusal, with its cause and its fix on one line.
type Error struct {
	Node  string
	Cause string // in the words of the server or the client library, where they have any
	Fix   string // "" if Cause includes it
	// Privilege is true if the login succeeded, and the user may not do what was requested.
	Privilege bool
	// Creating is true if what was refused is the creation of the table or collection.
	Creating bool
	// Redirect is set if the node responded with one.
	Redirect *Redirect
}

// A Redirect is the error of a request that got one. Its text goes into results, so it lacks the target, whose path
// can be a secret too.
type Redirect struct {
	Status int
	To     string // "" if the response names none
}

func (r *Redirect) Error() string { return fmt.Sprintf("status %d (a redirect)", r.Status) }

// Advice names the target and the fix, for the terminal.
func (r *Redirect) Advice() string {
	return fmt.Sprintf("it leads to %s: watch that URL instead, or pass --status %d to watch only the redirect", cmp.Or(r.To, "an unknown URL"), r.Status)
}

// ErrCreate is wrapped by the error of a client that could not create its table or collection.
var ErrCreate = errors.New("create")

func (e *Error) Error() string {
	text := "the target refused nines: " + e.Node + ": " + e.Cause
	if e.Fix != "" {
		text += "; " + e.Fix
	}
	return text
}

// ErrUnsuitable marks the error of a server that nines cannot use as it is configured. The text of such an
// error includes the fix.
var ErrUnsuitable = errors.New("nines cannot use this server")

// Unsuitable returns an error with the text of err that also wraps [ErrUnsuitable].
func Unsuitable(err error) error { return reconnect.Mark(err, ErrUnsuitable) }

// An Endpoint says how a client reaches one node.
type Endpoint struct {
	Node     string
	Protocol *Protocol   // nil if nines does not know it, in which case no error is a refusal
	Address  string      // HOST:PORT
	TLS      *tls.Config // nil for plain text, and if the protocol negotiates TLS itself
	// User and Scope, such as a virtual host, are for the fixes that are commands.
	User, Scope string
}

// A rule gives the fix for the errors that match a pattern.
type rule struct {
	pattern   *regexp.Regexp
	fix       string
	privilege bool
}

func when(pattern, fix string) rule { return rule{regexp.MustCompile(pattern), fix, false} }

func denied(pattern, fix string) rule {
	return rule{regexp.MustCompile(pattern), fix + ", or use --read-only", true}
}

var (
	unknownAuthority = regexp.MustCompile(`x509: (certificate signed by unknown authority|.*certificate is not trusted)`)
	wrongHost        = regexp.MustCompile(`x509: (certificate is (not )?valid for|cannot validate certificate for|certificate relies on legacy Common Name)`)
	badServerCert    = regexp.MustCompile(`x509: `)
	badClientCert    = regexp.MustCompile(`tls: (certificate required|(bad|unknown|expired|revoked|unsupported) certificate|access denied)`)
	failedHandshake  = regexp.MustCompile(`tls: (handshake failure|protocol version not supported|server selected unsupported protocol version)`)
	noTLS            = regexp.MustCompile(`does not look like a TLS handshake|secure connection not available|server does not support TLS|server refused TLS`)
)

// tlsRules returns the rules that all protocols share.
func (e Endpoint) tlsRules() []rule {
	p, first := e.Protocol, ""
	if e.TLS == nil && p.scheme != "" { // the library has switched to TLS by itself, without the certificates
		first = p.useTLS() + ", and "
	}
	return []rule{
		{pattern: unknownAuthority, fix: first + "set " + p.ca + " to the PEM file of the authority that signed the server's certificate"},
		{pattern: wrongHost, fix: "use a host name or IP address that the server's certificate lists"},
		{pattern: badServerCert, fix: "replace the server's certificate, or check " + p.ca + " and this machine's clock"},
		{pattern: badClientCert, fix: first + p.setClientCert()},
		{pattern: failedHandshake, fix: "check that the server supports " + cmp.Or(p.tlsVersions, "TLS 1.2 or later") + ", and if it requires one, " + p.setClientCert()},
		{pattern: noTLS, fix: p.usePlainText()},
	}
}

// Explain returns the refusal that err shows, or nil if a retry may succeed. If the error says only that
// the connection was lost, Explain opens two more connections to find out why, which takes up to a second.
// They carry no password.
func (e Endpoint) Explain(ctx context.Context, err error) *Error {
	if r := e.Match(ctx, err); r != nil || err == nil || e.Protocol == nil {
		return r
	}
	return e.diagnose(ctx, err, defaultReplyTimeout)
}

// Match is like [Endpoint.Explain], but opens no connection.
func (e Endpoint) Match(ctx context.Context, err error) *Error {
	if err == nil || e.Protocol == nil {
		return nil
	}
	if errors.Is(err, ErrUnsuitable) {
		return &Error{Node: e.Node, Cause: redact.FromContext(ctx).Message(err.Error())}
	}
	if r, ok := errors.AsType[*Redirect](err); ok {
		return &Error{Node: e.Node, Cause: r.Error(), Redirect: r}
	}
	if e.Busy(err) {
		return nil
	}
	rules := slices.Concat(e.tlsRules(), e.Protocol.rules)
	lines := strings.Split(err.Error(), "\n") // a client that tries several ways lists the error of each
	for i, line := range lines {
		if noTLS.MatchString(line) && fellBack(line, lines[i+1:]) {
			continue
		}
		for _, r := range rules {
			if r.pattern.MatchString(line) {
				cause := strings.TrimRight(reconnect.Reason(ctx, errors.New(line)), ".")
				return &Error{Node: e.Node, Cause: cause, Fix: e.fill(r.fix), Privilege: r.privilege, Creating: errors.Is(err, ErrCreate)}
			}
		}
	}
	return nil
}

// Busy reports whether err says that the server has no room for another client at the moment.
func (e Endpoint) Busy(err error) bool {
	return err != nil && e.Protocol != nil && e.Protocol.busy != nil && e.Protocol.busy.MatchString(err.Error())
}

// fill puts the user and the scope into a fix, as words of a shell command.
func (e Endpoint) fill(fix string) string {
	return strings.NewReplacer("{user}", humanize.ShellWord(cmp.Or(e.User, "USER")), "{scope}", humanize.ShellWord(cmp.Or(e.Scope, "VHOST"))).Replace(fix)
}

// fellBack reports whether a later attempt went to the address with which a line begins.
func fellBack(line string, later []string) bool {
	address, _, _ := strings.Cut(line, " ")
	return slices.ContainsFunc(later, func(next string) bool { return strings.HasPrefix(next, address+" ") })
}

// LacksPrivilege reports whether err says that the user of a database may not do what was requested.
func LacksPrivilege(err error) bool {
	if err == nil {
		return false
	}
	if errors.Is(err, ErrDenied) {
		return true
	}
	for _, p := range protocols {
		if p != HTTP && slices.ContainsFunc(p.rules, func(r rule) bool { return r.privilege && r.pattern.MatchString(err.Error()) }) {
			return true
		}
	}
	return false
}
