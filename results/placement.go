package results

// A Placement says where the nodes of a trial were, and which of them was to be the first leader.
type Placement struct {
	// Regions has the region of each of [Facts.Nodes]. In a matrix of round-trip times, each node is a region of its
	// own name. It is empty if all links are equal.
	Regions []string `json:"regions,omitempty"`
	Leader  string   `json:"leader,omitempty"`  // empty if the choice was left to the system
	Failure string   `json:"failure,omitempty"` // why that node did not become the leader
	// Spread means that the shards' leaders were to be in different regions. Otherwise all were to be in that of Leader.
	Spread bool `json:"spread,omitempty"`
}
