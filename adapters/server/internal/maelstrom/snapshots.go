package maelstrom

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"time"

	"nines/bench"
)

// reportSnapshot reports the first snapshot that is delivered to the node's process. Later ones may be its chunks or
// retransmissions. Nothing shows how long the installation takes, so there is no [bench.EventInstalling].
func (n *node) reportSnapshot(line []byte) {
	p := n.current.Load()
	if n.events == nil || p.gotSnapshot.Load() || !carriesSnapshot(line) {
		return
	}
	p.gotSnapshot.Store(true)
	n.events(time.Now(), bench.Event{Node: n.name, Kind: bench.EventInstalled})
}

// carriesSnapshot reports whether a message's type, or one of its fields with data, is named like a snapshot.
func carriesSnapshot(line []byte) bool {
	if !bytes.Contains(line, []byte("nap")) && !bytes.Contains(line, []byte("NAP")) { // most messages need no parsing
		return false
	}
	var m struct{ Body map[string]any }
	return json.Unmarshal(line, &m) == nil && containsSnapshot(m.Body)
}

// containsSnapshot also searches nested objects, because a node may wrap the messages of a library.
func containsSnapshot(object map[string]any) bool {
	for name, value := range object {
		if kind, ok := value.(string); ok && name == "type" && namesSnapshot(kind) && !acknowledgement.MatchString(kind) {
			return true
		}
		if namesSnapshot(name) && !acknowledgement.MatchString(name) && hasData(value) {
			return true
		}
		if inner, ok := value.(map[string]any); ok && containsSnapshot(inner) {
			return true
		}
	}
	return false
}

// acknowledgement matches the name of a response, which goes to the node that sent the snapshot.
var acknowledgement = regexp.MustCompile(`(?i)(ok|ack|res|resp|response|reply|result)$`)

// hasData is false for a number, such as the snapshot_index of a heartbeat, and for an object of only zero values.
func hasData(value any) bool {
	switch v := value.(type) {
	case string:
		return v != ""
	case []any:
		return len(v) > 0
	case map[string]any:
		for _, field := range v {
			if number, _ := field.(float64); number > 0 || hasData(field) {
				return true
			}
		}
	}
	return false
}

func namesSnapshot(name string) bool { return strings.Contains(strings.ToLower(name), "snap") }
