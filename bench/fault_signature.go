package bench

// A FaultSignature is what it takes to read a call of a kind, and to tell from an old record what it did. The zero
// value stands for a kind that another tool named.
type FaultSignature struct {
	Targets TargetPlace
	Implied int // how many targets a trial records after those that are written
	Effect  FaultEffect
	// EndsByItself means that healing only waits for the fault to finish, as for a restart.
	EndsByItself bool
}

// A TargetPlace says which arguments of a call are its targets.
type TargetPlace uint8

// The places of targets.
const (
	FirstArgument TargetPlace = iota
	EveryArgument
	NoArgument
)

// FaultSignatureOf returns the signature of the kind with this name.
func FaultSignatureOf(name string) FaultSignature { return faultSignatures[name] }

// A FaultEffect is what a fault does to its nodes for as long as it lasts. Result files hold these values.
type FaultEffect string

// The effects.
const (
	EffectUnknown  FaultEffect = ""         // another tool named the fault
	EffectStopped  FaultEffect = "stopped"  // their processes do not run
	EffectPaused   FaultEffect = "paused"   // their processes are frozen, and their connections stay open
	EffectUnsteady FaultEffect = "unsteady" // they may be stopped or paused for a part of the time; their events show any stops
	EffectCutOff   FaultEffect = "cut"      // they run, and the injection's cuts list the links that are blocked
	EffectDegraded FaultEffect = "degraded" // they run, with a slow or lossy link or disk, a CPU quota or a wrong clock
	EffectUnharmed FaultEffect = "unharmed" // the fault changes their load, their role or their keys, and nothing else
)

// FaultEffect returns the effect of a kind that declares none beyond its class.
func (c FaultClass) Effect() FaultEffect {
	switch {
	case c.Cuts:
		return EffectCutOff
	case c.Disables && c.Restart != "":
		return EffectStopped
	case c.Disables:
		return EffectPaused
	case c.Restart != "":
		return EffectUnsteady
	}
	return EffectDegraded
}
