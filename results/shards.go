package results

// A Shard is a group of nodes that owns some of the keys.
type Shard struct {
	Name string `json:"name"`
	// Nodes are those of [Facts].Nodes that store the shard's keys. It is empty if the nodes only route
	// requests to it.
	Nodes []string `json:"nodes,omitempty"`
}
