package footprint

// A Sizer is a client that limits the size of its bucket or queue when it creates it.
type Sizer interface {
	// Expect tells the client what will be written. It is called before the first request.
	Expect(v Volume)
}

// Expect tells a client what will be written, if it is a [Sizer].
func Expect(client any, v Volume) {
	if s, ok := client.(Sizer); ok {
		s.Expect(v)
	}
}

// A Reserver is a client or a cluster that may take space from a quota before it writes.
type Reserver interface {
	// Reserved returns how many bytes of the quota it has taken.
	Reserved() int64
}

// Reservation says what a cluster has reserved, or returns "" if that is nothing.
func Reservation(cluster any) string {
	if r, ok := cluster.(Reserver); ok && r.Reserved() > 0 {
		return "the account requires a size limit, so nines reserves " + Bytes(r.Reserved()) + " of its storage"
	}
	return ""
}
