package faultkind

// A Signature is what it takes to read a call of a kind, and to tell from an old record what it did. The zero
// value stands for a kind that another tool named.
type Signature struct {
	Targets TargetPlace
	Implied int // how many targets a trial records after those that are written
	Effect  Effect
}

// A TargetPlace says which arguments of a call are its targets.
type TargetPlace uint8

// The places of targets.
const (
	FirstArgument TargetPlace = iota
	EveryArgument
	NoArgument
)

// SignatureOf returns the signature of the kind with this name.
func SignatureOf(name string) Signature { return signatures[name] }

// An Effect is what a fault does to its nodes for as long as it lasts. Result files hold these values.
type Effect string

// The effects.
const (
	Unknown  Effect = ""         // another tool named the fault
	Stopped  Effect = "stopped"  // their processes do not run
	Paused   Effect = "paused"   // their processes are frozen, and their connections stay open
	Unsteady Effect = "unsteady" // they may be stopped or paused for a part of the time; their events show any stops
	CutOff   Effect = "cut"      // they run, and the injection's cuts list the links that are blocked
	Degraded Effect = "degraded" // they run, with a slow or lossy link or disk, a CPU quota or a wrong clock
	Unharmed Effect = "unharmed" // the fault changes their load, their role or their keys, and nothing else
)

// Effect returns the effect of a kind that declares none beyond its class.
func (c Class) Effect() Effect {
	switch {
	case c.Cuts:
		return CutOff
	case c.Disables && c.Restart != "":
		return Stopped
	case c.Disables:
		return Paused
	case c.Restart != "":
		return Unsteady
	}
	return Degraded
}
