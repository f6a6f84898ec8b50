package results

// Wish is the direction in which a metric is better.
type Wish int

// The values of [Wish]: no preference, lower is better, and higher is better.
const (
	Neither Wish = iota
	Less
	More
)
