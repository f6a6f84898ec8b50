package httpclient

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"strings"
	"text/template"

	"nines/adapters/server/wire"
)

// A request is a compiled [wire.Request].
type request struct {
	method           string
	path, body       *template.Template
	headers          map[string]*template.Template
	match            *regexp.Regexp // nil for any body
	jsonPath         string
	absent, conflict *selector // may be nil
}

// A message is a request with its templates filled in.
type message struct {
	method, path, body string
	header             http.Header
}

// compileRequests compiles and validates the requests of the configuration.
func (c *Client) compileRequests() (err error) {
	cfg := &c.config
	if (cfg.Read == nil || cfg.Write == nil) && !cfg.Application {
		return errors.New(`the http protocol needs read and write, such as read: {get: "/kv/{{.Key}}", absent: 404}`)
	}
	for _, r := range []struct {
		name   string
		source *wire.Request
		into   **request
		needs  []string // the fields that the request must use, with | between alternatives
	}{
		{"read", cfg.Read, &c.read, []string{"Key"}},
		{"write", cfg.Write, &c.write, []string{"Key", "Value"}},
		{"cas", cfg.CAS, &c.cas, []string{"Key", "Value", "Expected"}},
		{"delete", cfg.Delete, &c.delete, []string{"Key|Prefix"}},
		{"health", cfg.Health, &c.health, nil},
	} {
		if r.source == nil {
			continue
		}
		if cfg.Application {
			r.needs = nil
		}
		if *r.into, err = compile(r.source); err == nil {
			err = (*r.into).validate(cfg, r.needs)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
	}
	c.keyed = c.read != nil && c.write != nil && c.read.uses(cfg, "Key") && c.write.uses(cfg, "Key") && c.write.uses(cfg, "Value")
	if c.keyed && cfg.Application && c.read.absent == nil {
		c.read.absent = &selector{status: http.StatusNotFound}
	}
	if c.cas != nil && c.cas.conflict == nil {
		return errors.New("cas: want conflict, the response to a failed comparison, such as conflict: 412")
	}
	for i := range cfg.Rejected {
		s, err := compileSelector(&cfg.Rejected[i])
		if err != nil {
			return fmt.Errorf("rejected: %w", err)
		}
		c.rejected = append(c.rejected, s)
	}
	return nil
}

func compile(source *wire.Request) (*request, error) {
	r := &request{method: source.Method, jsonPath: source.JSON, headers: make(map[string]*template.Template)}
	errs := make([]error, 5)
	r.path, errs[0] = wire.ParseTemplate(source.Path)
	r.body, errs[1] = wire.ParseTemplate(source.Body)
	r.match, errs[2] = compilePattern(source.Match)
	r.absent, errs[3] = compileSelector(source.Absent)
	r.conflict, errs[4] = compileSelector(source.Conflict)
	for name, text := range source.Headers {
		t, err := wire.ParseTemplate(text)
		r.headers[name], errs = t, append(errs, err)
	}
	return r, errors.Join(errs...)
}

// validate checks that the request stays on the node, and that it uses the fields in needs. A write or a
// delete that ignored the key would change data that is not ours.
func (r *request) validate(cfg *wire.Config, needs []string) error {
	m, err := r.render(sample(cfg, ""))
	if err != nil {
		return err
	}
	if _, err := url.ParseRequestURI(m.path); err != nil || !strings.HasPrefix(m.path, "/") {
		return fmt.Errorf("%q: want a path that begins with /, because each request goes to the node under test", m.path)
	}
	for _, need := range needs {
		used := false
		for field := range strings.SplitSeq(need, "|") {
			used = used || r.uses(cfg, field)
		}
		if !used {
			return fmt.Errorf("the request must contain {{.%s}}", strings.ReplaceAll(need, "|", "}} or {{."))
		}
	}
	return nil
}

// uses reports whether the message depends on a field of [wire.Operation].
func (r *request) uses(cfg *wire.Config, field string) bool {
	a, errA := r.render(sample(cfg, ""))
	b, errB := r.render(sample(cfg, field))
	return errA == nil && errB == nil && !reflect.DeepEqual(a, b)
}

// sample returns the data of a typical operation, with another value in the named field.
func sample(cfg *wire.Config, changed string) wire.Operation {
	const prefix = "nines-AAAAAAAAAAAA-"
	op := wire.Operation{Prefix: prefix, Key: keyName(prefix, 1), Value: encodeValue(2, 0), Expected: encodeValue(3, 0)}
	op.Settings, op.Secret, op.Vars = cfg.Settings, cfg.Secret, cfg.Vars
	if field := map[string]*string{"Prefix": &op.Prefix, "Key": &op.Key, "Value": &op.Value, "Expected": &op.Expected}[changed]; field != nil {
		*field += "x"
	}
	return op
}

// render fills in the templates.
func (r *request) render(op wire.Operation) (*message, error) {
	var failed error
	data := any(op) // one copy on the heap serves all templates
	fill := func(t *template.Template) string {
		var b strings.Builder
		failed = errors.Join(failed, t.Execute(&b, data))
		return b.String()
	}
	m := &message{method: r.method, path: fill(r.path), body: fill(r.body), header: make(http.Header)}
	switch {
	case m.body == "":
	case json.Valid([]byte(m.body)):
		m.header.Set("Content-Type", "application/json")
	default:
		m.header.Set("Content-Type", "application/x-www-form-urlencoded") // as curl --data does
	}
	for name, t := range r.headers {
		m.header.Set(name, fill(t))
	}
	return m, failed
}
