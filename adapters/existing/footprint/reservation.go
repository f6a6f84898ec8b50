package footprint

// A Reserver is a cluster that may take space from a quota before it writes.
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
