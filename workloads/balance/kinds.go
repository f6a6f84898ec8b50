package balance

// A Kind is the help text for a load-balancing policy, or for a modifier that can be added to one
// (avoid, retry or hedge).
type Kind struct {
	Name  string
	Usage string // example syntax
	Does  string
	// Settings lists the settings, each as name=default.
	Settings []string
}

type kind uint8

const (
	roundRobin kind = iota
	random
	leader
	owner
	pinned
	weighted
	twoChoices
	leastLoaded
)

// kinds is the table of policies.
var kinds = [...]Kind{
	roundRobin:  {Name: "round-robin", Does: "Send to each node in turn"},
	random:      {Name: "random", Does: "Send to a node chosen uniformly at random"},
	leader:      {Name: "leader", Does: "Send to the current leader. Falls back to round-robin while no leader is known"},
	owner:       {Name: ToOwner, Does: "Send to the shard that holds the operation's first key. Falls back to round-robin on systems that are not sharded"},
	pinned:      {Name: "pinned", Usage: "pinned(n2)", Does: "Always send to one node"},
	weighted:    {Name: "weighted", Usage: "weighted(n1=3, n2=1)", Does: "Send to a random node, in proportion to the weights"},
	twoChoices:  {Name: "two-choices", Does: "Power of two choices. Picks two random nodes and sends to the one with fewer operations in flight"},
	leastLoaded: {Name: "least-loaded", Does: "Send to the node with the fewest operations in flight"},
}

// additions are the modifiers that can follow a policy after a plus sign.
var additions = [...]Kind{
	{Name: "avoid", Usage: "+ avoid", Does: "Skip unhealthy nodes (a circuit breaker). A node is unhealthy if it rejects a request or stops responding. After a delay, one " +
		"operation is sent to it as a test"},
	{Name: "retry", Usage: "+ retry", Does: "Retry reads, and operations that definitely had no effect. The pause is random, up to backoff, which doubles with each retry " +
		"up to cap, which by default is at least backoff. budget limits retries to a fraction of all operations, or is none. timeout ends the wait for each attempt, and cancel=on also cancels it. writes=all also repeats writes whose outcome is unknown"},
	{Name: "hedge", Usage: "+ hedge", Does: "Send a slow read to a second node too. The first response wins. after is a percentile of recent read latencies, or a duration " +
		"such as 20ms. budget limits hedges to a fraction of all reads"},
}

func kindNames() (names []string) {
	for _, k := range kinds {
		names = append(names, k.Name)
	}
	return names
}

// Kinds returns the help texts of all load-balancing policies, followed by those of the modifiers avoid,
// retry and hedge with their default settings.
func Kinds() (list []Kind) {
	avoid, retry, hedge := defaultAvoid(), defaultRetry(), defaultHedge()
	defaults := [...][]setting{avoid.settings(), retry.settings(), hedge.settings()}
	for _, k := range kinds {
		list = append(list, k)
	}
	for i, k := range additions {
		for _, s := range defaults[i] {
			k.Settings = append(k.Settings, s.name+"="+s.write())
		}
		list = append(list, k)
	}
	for i, k := range list {
		if k.Usage == "" {
			list[i].Usage = k.Name
		}
	}
	return list
}
