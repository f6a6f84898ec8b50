package trial

// Contenders are the instances of an application that compete for a lock. Each fault returns the function that heals
// it. Faults may overlap, and are then cumulative.
type Contenders interface {
	// Holder returns the contender that holds the lock now, or "" if none does.
	Holder() string
	Crash(name string) (restart func())
	Pause(name string) (resume func())
	Isolate(name string) (reconnect func())
}
