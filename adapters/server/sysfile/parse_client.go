package sysfile

import (
	"net/http"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/adapters/server/wire"
)

func (r *reader) client(c *Client, n *yaml.Node) {
	c.At = r.at(n)
	before := r.Wrong()
	given := r.fields(n, "client",
		field{"protocol", func(n *yaml.Node) { c.Protocol = r.oneOf(n, "protocol", Protocols()...) }},
		field{"driver", r.command(&c.Driver, clusterFields())},
		field{"port", r.template(&c.Port, clusterFields())},
		field{"user", r.template(&c.User, clusterFields())},
		field{"password", r.template(&c.Password, clusterFields())},
		field{"database", r.template(&c.Database, clusterFields())},
		field{"options", r.templates(&c.Options, "options", clusterFields())},
		field{"read", func(n *yaml.Node) { c.Read = r.request(n, "read") }},
		field{"write", func(n *yaml.Node) { c.Write = r.request(n, "write") }},
		field{"cas", func(n *yaml.Node) { c.CAS = r.request(n, "cas") }},
		field{"delete", func(n *yaml.Node) { c.Delete = r.request(n, "delete") }},
		field{"rejected", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) { c.Rejected = append(c.Rejected, *r.response(n, "rejected")) })
		}},
	)
	if r.Wrong() > before {
		return
	}
	if (c.Protocol == "") == !c.Driver.IsSet() {
		r.Failf(n, "client: want either protocol (%s) or driver", strings.Join(Protocols(), ", "))
	}
	for _, name := range []string{"read", "write", "cas", "delete", "rejected"} {
		if c.Protocol != "http" && slices.Contains(given, name) {
			r.Failf(n, "client: %s applies only to protocol: http", name)
		}
	}
}

// request reads the HTTP request of an operation.
func (r *reader) request(n *yaml.Node, operation string) *wire.Request {
	q := new(wire.Request)
	var all []field
	for _, method := range methods() {
		all = append(all, field{method, func(n *yaml.Node) { q.Method, q.Path = strings.ToUpper(method), r.requestTemplate(n) }})
	}
	all = append(all,
		field{"body", func(n *yaml.Node) { q.Body = r.requestTemplate(n) }},
		field{"headers", func(n *yaml.Node) {
			q.Headers = make(map[string]string)
			r.entries(n, "headers", func(key, value *yaml.Node) { q.Headers[key.Value] = r.requestTemplate(value) })
		}},
		field{"match", func(n *yaml.Node) { q.Match = r.pattern(n) }},
	)
	if operation == "read" {
		all = append(all, field{"json", r.text(&q.JSON)})
	}
	if operation != "write" {
		all = append(all, field{"absent", func(n *yaml.Node) { q.Absent = r.response(n, "absent") }})
	}
	if operation == "cas" {
		all = append(all, field{"conflict", func(n *yaml.Node) { q.Conflict = r.response(n, "conflict") }})
	}
	before := r.Wrong()
	given := slices.DeleteFunc(r.fields(n, operation, all...), func(name string) bool { return !slices.Contains(methods(), name) })
	if r.Wrong() == before && len(given) != 1 {
		r.Failf(n, "%s: want exactly one of %s, with the path of the request", operation, strings.Join(methods(), ", "))
	}
	return q
}

// requestTemplate checks a template of a request, and returns its text.
func (r *reader) requestTemplate(n *yaml.Node) string {
	var t Template
	r.template(&t, requestFields())(n)
	return t.Text
}

// response reads a status code, or a mapping that also describes the body.
func (r *reader) response(n *yaml.Node, of string) *wire.Response {
	s := new(wire.Response)
	status := func(n *yaml.Node) { s.Status = r.number(n, of+": status", http.StatusOK, 599) }
	if n.Kind == yaml.ScalarNode {
		status(n)
		return s
	}
	before := r.Wrong()
	r.fields(n, of,
		field{"status", status},
		field{"match", func(n *yaml.Node) { s.Match = r.pattern(n) }},
		field{"unless", func(n *yaml.Node) { s.Unless = r.pattern(n) }},
	)
	if r.Wrong() == before && s.Status == 0 && s.Match == "" {
		r.Failf(n, "%s: want a status or a match", of)
	}
	return s
}

func (r *reader) guarantees(f *File, n *yaml.Node) {
	f.Guarantees = make(map[string]Template)
	var all []field
	for _, g := range guaranteeLevels() {
		all = append(all, field{g.name, func(n *yaml.Node) {
			var t Template
			r.template(&t, []string{"Settings"})(n)
			f.Guarantees[g.name] = t
		}})
	}
	r.fields(n, "guarantees", all...)
}
