package watch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"nines/adapters/existing/refusal"
	"nines/adapters/existing/service"
	"nines/adapters/host/endpoints"
	"nines/cmd/internal/contact"
	"nines/internal/redact"
)

// maxRequestFile is the maximum size of a file with headers or a request body.
const maxRequestFile = 1 << 20

// readRequestFiles replaces each @FILE in --header and --data by the file's content, and registers the
// secrets in it for masking.
func (c *Request) readRequestFiles(secrets *redact.Secrets) error {
	var headers []string
	for _, header := range c.Headers {
		content, err := valueOrFile(header)
		if err != nil {
			return fmt.Errorf("--header: %w", err)
		}
		for line := range strings.Lines(content) {
			if line = strings.TrimSpace(line); line != "" {
				headers = append(headers, line)
			}
		}
	}
	data, err := valueOrFile(c.Data)
	if err != nil {
		return fmt.Errorf("--data: %w", err)
	}
	c.Headers, c.Data = headers, data
	secrets.LearnArgs(append([]string{data}, headers...))
	for _, header := range headers { // treat all but a few well-known headers as secret, because any may carry an API key
		name, value, _ := strings.Cut(header, ":")
		if !slices.Contains([]string{"accept", "content-type", "host", "user-agent"}, strings.ToLower(name)) {
			secrets.Add(strings.TrimSpace(value))
		}
	}
	return nil
}

func valueOrFile(value string) (string, error) {
	path, isFile := strings.CutPrefix(value, "@")
	if !isFile {
		return value, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxRequestFile+1))
	if len(content) > maxRequestFile {
		return "", fmt.Errorf("%s is larger than 1 MiB", path)
	}
	return string(content), err
}

// httpToken matches a method or a header name (RFC 9110, section 5.6.2).
var httpToken = regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")

// method returns the method of the HTTP probes.
func (c *Request) method() string {
	switch {
	case c.Method != "":
		return strings.ToUpper(c.Method)
	case c.Data != "":
		return http.MethodPost
	}
	return http.MethodGet
}

// safeMethod reports whether the HTTP probes are defined to change nothing on the server.
func (c *Request) safeMethod() bool {
	return slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, c.method())
}

// header parses the request headers. Its errors do not quote them, because they may be secret.
func (c *Request) header() (http.Header, error) {
	header := make(http.Header)
	for i, line := range c.Headers {
		name, value, ok := strings.Cut(line, ":")
		if !ok || !httpToken.MatchString(name) || strings.ContainsFunc(value, func(r rune) bool { return r != '\t' && unicode.IsControl(r) }) {
			return nil, fmt.Errorf("--header: header %d is invalid: want 'NAME: VALUE' or @FILE", i+1)
		}
		header.Add(name, strings.TrimSpace(value))
	}
	if c.Data != "" && header.Get("Content-Type") == "" {
		header.Set("Content-Type", "application/x-www-form-urlencoded")
		if json.Valid([]byte(c.Data)) {
			header.Set("Content-Type", "application/json")
		}
	}
	return header, nil
}

// addURLs adds a node for each --http target.
func (c *Request) addURLs(on *target, nodes *service.Cluster, get func(string) string) error {
	switch method := c.method(); {
	case !httpToken.MatchString(method):
		return fmt.Errorf("--method: %q: want an HTTP method such as GET or POST", c.Method)
	case c.ReadOnly && !c.safeMethod():
		return fmt.Errorf("--read-only allows only GET, HEAD and OPTIONS requests, and the method is %s", method)
	case method == http.MethodHead && c.Body != "":
		return fmt.Errorf("--body cannot match, because the response to %s has no body", method)
	}
	header, err := c.header()
	if err != nil {
		return err
	}
	tls, err := endpoints.TLS("NINES_HTTP_", get)
	if err != nil {
		return err
	}
	for _, url := range c.HTTP {
		h := &service.HTTP{
			URL: url, Method: c.method(), Header: header, Data: []byte(c.Data), Authorization: get("NINES_HTTP_AUTHORIZATION"), TLS: tls,
			Status: c.Status, Body: c.Body,
		}
		if err := h.Open(); err != nil {
			return err
		}
		address, _, _ := strings.Cut(url, "?")
		name := uniqueName(redact.Text(address), nodes.Nodes())
		nodes.Add(name, h)
		on.endpoints = append(on.endpoints, contact.URL(name, url, tls))
	}
	return nil
}

// withTarget adds the target of a redirect to a refusal, for the terminal.
func (v *session) withTarget(err error) error {
	if r, ok := errors.AsType[*refusal.Error](err); ok && r.Redirect != nil {
		return fmt.Errorf("%w; %s", err, v.secrets.Text(r.Redirect.Advice()))
	}
	return err
}
