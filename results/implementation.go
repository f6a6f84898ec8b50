package results

// An Implementation describes the code behind an in-process system.
type Implementation struct {
	Origin Origin `json:"origin,omitempty"`
	// Lacks has the settings, as NAME=VALUE, that a scorecard gives the system and that the trial did not have.
	Lacks []string `json:"lacks,omitempty"`
	// OwnFiles means that in-process nodes wrote ordinary files, whose fsyncs were neither counted nor modeled.
	OwnFiles bool `json:"own_files,omitempty"`
	// Qualifiers are the conditions that change the rank of the system, as it declares them.
	Qualifiers []string `json:"qualifiers,omitempty"`
}

// An Origin says who wrote a system. It is empty for a system that is neither of the two below.
type Origin string

// The origins.
const (
	Library   Origin = "library"   // an adapter around a library
	Reference Origin = "reference" // a protocol that was written for nines
)
