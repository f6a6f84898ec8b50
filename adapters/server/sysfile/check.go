package sysfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
)

// The default intervals and the timeouts of checks. A command takes far longer to start than a request.
const (
	requestInterval = 20 * time.Millisecond
	requestTimeout  = 400 * time.Millisecond
	commandInterval = 500 * time.Millisecond
	commandTimeout  = 10 * time.Second
)

// timing returns how often a check that is polled runs, and how long it may take. c may be nil.
func (c *Check) timing() (interval, timeout time.Duration) {
	switch {
	case c == nil:
		return requestInterval, requestTimeout
	case c.Command.IsSet():
		return cmp.Or(c.Interval, commandInterval), commandTimeout
	}
	return cmp.Or(c.Interval, requestInterval), max(requestTimeout, c.Interval)
}

// pause returns the time between two attempts at a check that is repeated until it passes.
func (c *Check) pause() time.Duration { return cmp.Or(c.Interval, retryInterval) }

// templates returns all templates of a check. c may be nil.
func (c *Check) templates() []Template {
	if c == nil {
		return nil
	}
	return slices.AppendSeq([]Template{c.URL, c.Body, c.Query, c.Command.Template, c.Match, c.DoneIf, c.DoneUnless}, maps.Values(c.Headers))
}

// An expired is the cause of a context that has reached a named limit.
type expired string

func (e expired) Error() string { return string(e) }
func (expired) Unwrap() error   { return context.DeadlineExceeded }

// withTimeout is like [context.WithTimeout], with a cause that names the limit.
func withTimeout(ctx context.Context, name string, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, d, expired(fmt.Sprintf("%s of %v expired", name, d)))
}

// noResponse returns the error of a request that ended with its context.
func noResponse(ctx context.Context) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return ctx.Err()
	}
	return fmt.Errorf("no response before %w", context.Cause(ctx))
}

// A probe is a check with its templates filled in for one node.
type probe struct {
	*Check
	values           Values
	url, body, query string
	headers          map[string]string
	argv             []string
	match            *regexp.Regexp // nil if any output passes

	doneIf, doneUnless *regexp.Regexp // each may be nil
}

// prepare fills in the templates of a check.
func (c *Check) prepare(v Values) (*probe, error) {
	var errs []error
	render := func(t Template) string {
		text, err := t.render(v)
		errs = append(errs, err)
		return text
	}
	p := &probe{Check: c, values: v, url: render(c.URL), body: render(c.Body), query: render(c.Query), headers: make(map[string]string)}
	for _, name := range slices.Sorted(maps.Keys(c.Headers)) {
		p.headers[name] = render(c.Headers[name])
	}
	var err error
	p.argv, err = c.Command.render(v)
	pattern := func(t Template) *regexp.Regexp {
		text := render(t)
		if text == "" {
			return nil
		}
		compiled, err := compile(text)
		if err != nil {
			errs = append(errs, t.At.errorf("%w", err))
		}
		return compiled
	}
	p.match, p.doneIf, p.doneUnless = pattern(c.Match), pattern(c.DoneIf), pattern(c.DoneUnless)
	if err := errors.Join(append(errs, err)...); err != nil {
		return nil, err
	}
	if u, err := url.Parse(p.url); c.Method != "" && (err != nil || !strings.HasPrefix(p.url, "/") && (u.Host == "" || u.Scheme != "http" && u.Scheme != "https")) {
		return nil, c.URL.At.errorf("%s: %q: want a path that starts with /, or a URL such as http://{{.Host}}:8080/health", c.Field, p.url)
	}
	if c.Command.IsSet() && len(p.argv) == 0 {
		return nil, c.Command.At.errorf("the command is empty on node %s", v.Name)
	}
	return p, nil
}

// String describes the check and says where the file has it.
func (p *probe) String() string {
	what := p.query
	if p.Method != "" {
		what = p.Method + " " + p.url
	} else if p.argv != nil {
		what = host.QuoteArgs(p.argv)
	} else if p.Line != nil {
		what = "the latest log line that matches " + strings.TrimPrefix(p.Line.String(), "(?m)")
	}
	return fmt.Sprintf("%s (%s:%d): %s", p.Field, p.At.File, p.At.Line, strings.TrimSpace(what))
}

// run performs a check on a node, and returns its output. The error says why it did not pass.
func (s *Server) run(ctx context.Context, p *probe, at host.Place) (output string, err error) {
	switch {
	case p.Method != "":
		output, err = s.request(ctx, p, at)
	case p.argv != nil:
		output, err = s.execute(ctx, &p.Command, p.values)
	case p.Line != nil:
		output, err = s.nodes[at.Name].latestLine()
	default:
		output, err = s.client.Query(ctx, at, p.query)
	}
	output = strings.TrimSpace(strings.ReplaceAll(output, "\r\n", "\n"))
	shown := output
	if err == nil && p.match != nil && !p.match.MatchString(output) && !p.showsDone(output) {
		pattern := strings.TrimPrefix(p.match.String(), "(?m)")
		err = fmt.Errorf("the output does not match %s", pattern)
		shown = namedFields(output, pattern)
	}
	if err != nil && ctx.Err() != nil {
		err = noResponse(ctx)
	}
	if err != nil {
		return output, fmt.Errorf("%s: %w%s", p, err, excerpt(shown))
	}
	return output, nil
}

// showsDone reports whether the output of a check shows that its step of a replacement is done.
func (p *probe) showsDone(output string) bool {
	return p.doneIf != nil && p.doneIf.MatchString(output) || p.doneUnless != nil && !p.doneUnless.MatchString(output)
}

// maxOutput limits the output of a check.
const maxOutput = 1 << 20

// request sends the HTTP request of a check. A path goes to the client's port, with its credentials.
func (s *Server) request(ctx context.Context, p *probe, at host.Place) (string, error) {
	target, own := p.url, strings.HasPrefix(p.url, "/")
	if own {
		scheme, port := "http://", 80
		if s.usesTLS() {
			scheme, port = "https://", 443
		}
		target = scheme + s.config.Address(at, port) + p.url
	}
	req, err := http.NewRequestWithContext(ctx, p.Method, target, strings.NewReader(p.body))
	if err != nil {
		return "", err
	}
	if own && s.config.Protocol == "http" && s.config.User+s.config.Password != "" {
		req.SetBasicAuth(s.config.User, s.config.Password)
	}
	if e := s.config.Existing; own && s.config.Protocol == "http" && e != nil && e.Getenv("NINES_HTTP_AUTHORIZATION") != "" {
		req.Header.Set("Authorization", e.Getenv("NINES_HTTP_AUTHORIZATION"))
	}
	if strings.HasPrefix(p.body, "{") || strings.HasPrefix(p.body, "[") {
		req.Header.Set("Content-Type", "application/json")
	}
	for name, value := range p.headers {
		req.Header.Set(name, value)
	}
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host)
	resp, err := s.transport.RoundTrip(req) // redirects are not followed, because the check is about this node
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxOutput))
	if passes := slices.Contains(p.Status, resp.StatusCode) || p.Status == nil && resp.StatusCode/100 == 2; err == nil && !passes {
		err = errors.New("status " + resp.Status)
		if resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden {
			err = reconnect.Mark(err, refusal.ErrDenied)
		}
	}
	return string(body), err
}

func (s *Server) usesTLS() bool {
	mode := s.config.Options["tls"]
	return mode != "" && mode != "false" || s.config.Existing != nil && s.config.Existing.TLS
}

// execute runs a command on a node, and returns its standard output and standard error.
func (s *Server) execute(ctx context.Context, c *Command, v Values) (string, error) {
	p, err := s.file.command(c, nil, v)
	if err == nil {
		p, err = s.locator.locate(p, v.Dir)
	}
	if err != nil {
		return "", err
	}
	p.Once = true
	var out outputBuffer
	r, err := s.shell.Start(v.Name, p, &out)
	if err != nil {
		return "", s.file.withInstallHint(err)
	}
	err = host.Await(ctx, r)
	return out.String(), err
}

// An outputBuffer keeps the first [maxOutput] bytes. It may be read while a command still writes to it.
type outputBuffer struct {
	mu   sync.Mutex
	text []byte
}

func (o *outputBuffer) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, b[:min(len(b), maxOutput-len(o.text))]...)
	return len(b), nil
}

func (o *outputBuffer) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return string(o.text)
}
