package sysfile

import (
	"errors"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/adapters/server"
)

// A logLine is a line of the output of one of a node's processes.
type logLine struct {
	process int
	text    string
}

// ReadLog returns the function that keeps the lines for a leader check that reads the log, or nil if the file
// has none. What a process logged before it was restarted no longer says what its role is.
//
// It also notes the restart, which may be too quick for the health check to fail.
func (s *Server) ReadLog(node string, process int) func(line string) {
	check, n := s.file.Leader, s.nodes[node]
	if n != nil && s.formed.Load() {
		n.restarted.Store(true)
	}
	if check == nil || check.Line == nil || n == nil {
		return nil
	}
	if before := n.logged.Load(); before != nil && before.process == process {
		n.logged.CompareAndSwap(before, nil)
	}
	return func(line string) {
		if check.Line.MatchString(line) {
			n.logged.Store(&logLine{process, line})
		}
	}
}

func (n *node) latestLine() (string, error) {
	line := n.logged.Load()
	if line == nil {
		return "", errors.New("the node has logged no such line")
	}
	return line.text, nil
}

// transferPhrases reads the field state_transfer.
func (r *reader) transferPhrases(n *yaml.Node) *server.LogPhrases {
	phrases := func(into *[]string) func(*yaml.Node) {
		return func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) {
				phrase := r.scalar(n)
				if n.Kind == yaml.ScalarNode && (strings.TrimSpace(phrase) == "" || strings.Contains(phrase, "\n")) {
					r.Failf(n, "state_transfer: %q is not a phrase: want a part of one line of the log", phrase)
				}
				*into = append(*into, phrase)
			})
		}
	}
	p := new(server.LogPhrases)
	r.fields(n, "state_transfer", field{"begins", phrases(&p.TransferBegins)}, field{"ends", phrases(&p.TransferEnds)})
	return p
}
