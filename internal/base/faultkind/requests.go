package faultkind

// The kinds that add requests to the load.
const (
	Requests = "requests"
	ReadKeys = "read-keys"
)

// RequestRate is how many requests those kinds send per second, in total.
const RequestRate = 800

// AddsRequests reports whether a kind is one of them.
func AddsRequests(name string) bool { return name == Requests || name == ReadKeys }
