package bench

// The kinds that add requests to the load.
const (
	KindRequests = "requests"
	KindReadKeys = "read-keys"
)

// AddedRequestRate is how many requests those kinds send per second, in total.
const AddedRequestRate = 800

// AddsRequests reports whether a kind is one of them.
func AddsRequests(name string) bool { return name == KindRequests || name == KindReadKeys }
