package service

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

	"nines/adapters/host/endpoints"
)

// A Request is the user's description of an HTTP probe. The errors of its methods begin with the name of the
// flag or setting, without hyphens.
type Request struct {
	Method, Data, Body string
	Headers            []string
	Status             int
	ReadOnly           bool // the user has ruled out a method that writes
}

// maxRequestFile is the maximum size of a file with headers or a request body.
const maxRequestFile = 1 << 20

// ReadFiles replaces each @FILE in the headers and the data by the file's content.
func (r *Request) ReadFiles() (err error) {
	var headers []string
	for _, header := range r.Headers {
		content, err := valueOrFile(header)
		if err != nil {
			return fmt.Errorf("header: %w", err)
		}
		for line := range strings.Lines(content) {
			if line = strings.TrimSpace(line); line != "" {
				headers = append(headers, line)
			}
		}
	}
	r.Headers = headers
	if r.Data, err = valueOrFile(r.Data); err != nil {
		return fmt.Errorf("data: %w", err)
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

// Secrets returns the values of all but a few well-known headers, because any other may carry an API key.
func (r *Request) Secrets() (values []string) {
	for _, header := range r.Headers {
		name, value, _ := strings.Cut(header, ":")
		if !slices.Contains([]string{"accept", "content-type", "host", "user-agent"}, strings.ToLower(name)) {
			values = append(values, strings.TrimSpace(value))
		}
	}
	return values
}

func (r *Request) method() string {
	switch {
	case r.Method != "":
		return strings.ToUpper(r.Method)
	case r.Data != "":
		return http.MethodPost
	}
	return http.MethodGet
}

// WriteWarning returns "" if the probes are defined to change nothing on the server.
func (r *Request) WriteWarning() string {
	if slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, r.method()) {
		return ""
	}
	return fmt.Sprintf("each probe is a %s request, and nines cannot undo what it changes", r.method())
}

// httpToken matches a method or a header name (RFC 9110, section 5.6.2).
var httpToken = regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")

// Check validates the request. Its errors do not quote the headers, which may be secret.
func (r *Request) Check() error {
	switch method := r.method(); {
	case !httpToken.MatchString(method):
		return fmt.Errorf("method: %q: want an HTTP method such as GET or POST", r.Method)
	case r.ReadOnly && r.WriteWarning() != "":
		return fmt.Errorf("read-only allows only GET, HEAD and OPTIONS requests, and the method is %s", method)
	case method == http.MethodHead && r.Body != "":
		return errors.New("body cannot match, because the response to HEAD has no body")
	}
	for i, line := range r.Headers {
		name, value, ok := strings.Cut(line, ":")
		if !ok || !httpToken.MatchString(name) || strings.ContainsFunc(value, func(r rune) bool { return r != '\t' && unicode.IsControl(r) }) {
			return fmt.Errorf("header: header %d is invalid: want 'NAME: VALUE' or @FILE", i+1)
		}
	}
	return nil
}

// Open returns the prober that sends a valid request to a URL. get looks up the credentials.
func (r *Request) Open(url string, get func(string) string) (_ *HTTP, err error) {
	h := &HTTP{
		URL: url, Method: r.method(), Header: make(http.Header), Data: []byte(r.Data), Authorization: get("NINES_HTTP_AUTHORIZATION"),
		Status: r.Status, Body: r.Body,
	}
	for _, line := range r.Headers {
		name, value, _ := strings.Cut(line, ":")
		h.Header.Add(name, strings.TrimSpace(value))
	}
	if r.Data != "" && h.Header.Get("Content-Type") == "" {
		h.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if json.Valid(h.Data) {
			h.Header.Set("Content-Type", "application/json")
		}
	}
	if h.TLS, err = endpoints.TLS("NINES_HTTP_", get); err != nil {
		return nil, err
	}
	return h, h.Open()
}
