package explore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/bench/internal/earlyend"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// A Class says what a symptom means for the system.
type Class string

// The classes, most severe first.
const (
	Safety    Class = "safety"    // a guarantee is broken
	Liveness  Class = "liveness"  // the system stops working
	Threshold Class = "threshold" // a threshold of the user's is breached
	Allowed   Class = "allowed"   // an anomaly that the system does not rule out; it is no finding
)

// A Symptom is something wrong in one trial.
type Symptom struct {
	Class Class `json:"class"`
	// Kind identifies the check that failed. Symptoms of the same kind count as the same finding.
	Kind  string `json:"kind"`
	Title string `json:"title"`
	Why   string `json:"why"`
	// Leaders is a sentence that says which nodes led, if that is known.
	Leaders string `json:"leaders,omitempty"`
	// Allowed is the reason if the class is Allowed.
	Allowed string `json:"allowed,omitempty"`
	// Flooded is set if the trial was then stopped, because its nodes flooded each other with messages.
	Flooded bool `json:"flooded,omitempty"`

	wrongResults bool // the breached threshold is about safety
}

// Explanation returns what happened, in sentences.
func (s *Symptom) Explanation() string {
	return strings.TrimSpace(strings.TrimSuffix(s.Why, ".") + ". " + s.Leaders)
}

// OnlySafety is the reason why a liveness symptom is no finding in a search for safety violations.
const OnlySafety = "only safety was asked for"

// IsIgnoredFailure reports whether a search for safety violations saw a node fail, or a cluster that did not recover
// after healing. The other symptoms that it ignores are those of a system that is only slow or blocked by a fault.
func (s *Symptom) IsIgnoredFailure() bool {
	kind := strings.TrimPrefix(s.Kind, "allowed-")
	return s.Allowed == OnlySafety && kind != noProgress && kind != noConvergence
}

// An Outcome is the result of one trial.
type Outcome struct {
	Symptoms []Symptom
	// NotRun says why the cluster never got its load, or why the scenario was refused.
	NotRun        string
	Inconclusive  string // why a check reached no verdict
	Coverage      Coverage
	Deterministic bool // the same scenario gives the same history
	// Followers has the node that each step with the target follower hit, by the step's index.
	Followers map[int]string
	Failovers []time.Duration // see [failovers]
}

// Violation returns the most severe symptom that is a finding, or nil.
func (o *Outcome) Violation() *Symptom {
	if len(o.Symptoms) == 0 || o.Symptoms[0].Class == Allowed {
		return nil
	}
	return &o.Symptoms[0]
}

// Judge returns the outcome of a trial. It computes metrics only if there are thresholds.
func Judge(in analysis.Input, rules scenario.Regression, thresholds []string) Outcome {
	f, timeout := &in.Facts, cmp.Or(rules.ProgressTimeout, earlyend.DefaultProgressTimeout)
	neverLoaded := f.Failure != "" && len(in.Faults) == 0 && len(in.Samples) == 0 && !f.Cut && f.FailureKind != results.Deadlocked
	if neverLoaded || f.FailureKind == results.Unavailable || f.FailureKind == results.Unsupported {
		return Outcome{NotRun: f.Failure}
	}
	o := Outcome{Coverage: coverageOf(&in), Deterministic: f.Engine == results.EventLoop, Followers: followers(&in), Failovers: failovers(&in)}
	var checks []analysis.Check
	if len(thresholds) == 0 {
		checks = analysis.Checks(in)
	} else {
		s := analysis.Analyze(in, analysis.Options{})
		checks = s.Checks
		o.judgeThresholds(s, thresholds)
	}
	for _, c := range checks {
		if s, ok := symptomOf(&c); ok {
			o.Symptoms = append(o.Symptoms, s)
		} else if c.Verdict == analysis.VerdictUnknown {
			o.inconclusive(c.Name + ": " + c.Why)
		}
	}
	steps := byStep(withThrottlesSpread(in))
	if f.FailureKind == results.Deadlocked {
		o.Symptoms = slices.Insert(o.Symptoms, 0, failure(f.FailureKind, f.Failure)) // it is why the cluster did not recover
	} else if f.Failure != "" {
		o.Symptoms = append(o.Symptoms, failure(f.FailureKind, f.Failure))
	} else if s, tested := stall(steps, timeout); tested {
		if o.Coverage.Liveness = 1; s != nil {
			o.Symptoms = append(o.Symptoms, *s)
		}
	}
	if _, progressed := f.Notes[earlyend.NoteProgress]; progressed {
		o.Coverage.Liveness = 1
	}
	o.judgeOperations(&in, steps, timeout)
	if len(thresholds) > 0 && slices.ContainsFunc(in.Faults, isUnfinished) { // it passes no threshold, which proves nothing
		o.drop(func(s Symptom) bool { return s.Class == Threshold })
		o.inconclusive("an operation did not finish, so the thresholds were not applied")
	}
	if i := slices.IndexFunc(o.Symptoms, mayBeSlowness); i >= 0 && f.SaturatedCPUs() {
		o.inconclusive("the CPUs were saturated, which may be why " + o.Symptoms[i].Why)
		o.drop(mayBeSlowness)
		o.Coverage.Liveness = 0
	}
	if i := slices.IndexFunc(in.Faults, failedToReconfigure); i >= 0 {
		o.drop(isLackOfProgress)
		o.inconclusive("a change of membership failed, which may have left a node outside the cluster: " + in.Faults[i].Error)
	}
	if s, ok := exit(steps); ok {
		o.Symptoms = slices.Insert(o.Symptoms, 0, s) // it is the cause of other liveness symptoms
	}
	o.excuseLostQuorum(&in, steps)
	if flooded(f) {
		o.judgeFlood(f.Failure)
	}
	if rules.SafetyOnly {
		o.Coverage.Liveness = 0
		o.ignoreLiveness(f.Failure != "" || slices.ContainsFunc(checks, func(c analysis.Check) bool { return c.Verdict == analysis.VerdictUnknown }))
	}
	for i := range o.Symptoms {
		o.Symptoms[i].Leaders = describeLeaders(&in)
	}
	order := []Class{Safety, Liveness, Threshold, Allowed}
	slices.SortStableFunc(o.Symptoms, func(a, b Symptom) int { return slices.Index(order, a.Class) - slices.Index(order, b.Class) })
	return o
}

func flooded(f *results.Facts) bool { return f.Notes[earlyend.NoteFlood] != "" }

// judgeFlood keeps the symptoms that the rest of a stopped trial could not have undone.
func (o *Outcome) judgeFlood(why string) {
	o.drop(func(s Symptom) bool { return s.Class != Safety })
	for i := range o.Symptoms {
		o.Symptoms[i].Flooded = true
	}
	if len(o.Symptoms) == 0 {
		o.inconclusive(why)
	}
}

// ignoreLiveness reclassifies the liveness symptoms. unchecked says that they have kept a safety check from a verdict.
func (o *Outcome) ignoreLiveness(unchecked bool) {
	for i := range o.Symptoms {
		if s := &o.Symptoms[i]; s.Class == Liveness {
			if s.allow(OnlySafety); unchecked {
				o.inconclusive(s.Why)
			}
		}
	}
}

func (o *Outcome) drop(which func(Symptom) bool) { o.Symptoms = slices.DeleteFunc(o.Symptoms, which) }

func (o *Outcome) inconclusive(why string) { o.Coverage.Inconclusive, o.Inconclusive = 1, why }

func isLackOfProgress(s Symptom) bool { return s.Class == Liveness && s.Kind != crashKind }

// failedToReconfigure reports whether a change of membership had an error. That of a finished replacement is about
// the fault that it triggered.
func failedToReconfigure(f bench.Interval) bool {
	finished := len(f.Operations) == 1 && f.Operations[0].Unfinished == ""
	return rolesOf(&f)&chaos.RoleMembership != 0 && f.Error != "" && !finished
}

func symptomOf(c *analysis.Check) (Symptom, bool) {
	s := Symptom{Kind: c.Name, Title: cmp.Or(c.Anomaly, "the "+c.Name+" check failed"), Why: c.Finding()}
	switch {
	case c.Verdict == analysis.VerdictIllegal:
		s.Class = Safety
	case c.Observed == analysis.VerdictIllegal:
		s.Class, s.Kind, s.Allowed = Allowed, "allowed-"+c.Name, c.Waiver
	case c.Verdict == analysis.VerdictUnknown && c.Anomaly == analysis.AnomalyNeverCameBack:
		s.Class, s.Kind = Liveness, noRecovery
	case c.Verdict == analysis.VerdictUnknown && c.Anomaly == analysis.AnomalyNotConverged:
		s.Class, s.Kind = Liveness, noConvergence
	default:
		return Symptom{}, false
	}
	return s, true
}

// Crashed returns the outcome of a trial whose process ended abruptly.
func Crashed(cause string, rules scenario.Regression) Outcome {
	o := Outcome{Symptoms: []Symptom{crashed(cause)}, Coverage: Coverage{Trials: 1}}
	if rules.SafetyOnly {
		o.ignoreLiveness(true)
	}
	return o
}

const (
	crashKind     = "crash"
	deadlockKind  = "deadlock"
	noConvergence = "no-convergence"
	noHealing     = "no-healing"
	protocolKind  = "protocol"
)

// mayBeSlowness reports whether a correct system can show the symptom if it only runs too slowly.
func mayBeSlowness(s Symptom) bool {
	return slices.Contains([]string{noProgress, noRecovery, noConvergence, noHealing}, strings.TrimPrefix(s.Kind, "allowed-"))
}

func crashed(cause string) Symptom {
	return Symptom{Class: Liveness, Kind: crashKind, Title: "the trial crashed or hung", Why: cause}
}

func notHealed(why string) Symptom {
	return Symptom{Class: Liveness, Kind: noHealing, Title: "a node cannot restart or rejoin", Why: why}
}

func failure(kind results.Failure, text string) Symptom {
	if kind == results.Deadlocked { // its stacks are the explanation
		return Symptom{Class: Liveness, Kind: deadlockKind, Title: "a node is deadlocked", Why: text}
	}
	text, _, _ = strings.Cut(text, "\ngoroutine ")
	switch kind {
	case results.NotHealed:
		return notHealed(text)
	case results.ClientFailed, results.NodeFailed, results.LoadFailed:
		return Symptom{Class: Liveness, Kind: protocolKind, Title: "a node or its client broke the protocol", Why: text}
	}
	return crashed(text)
}

// exit finds a node that stopped by itself. Stopping is the right response to a disk that fails, and a server
// with a restart policy may rely on it.
func exit(in *analysis.Input) (s Symptom, found bool) {
	for _, e := range in.Events {
		excused := func(f bench.Interval) bool {
			return f.Start <= e.At && slices.Contains(f.Nodes, e.Node) && rolesOf(&f)&chaos.RoleDisk != 0
		}
		if e.Kind != bench.EventFailed || slices.ContainsFunc(in.Faults, excused) {
			continue
		}
		detail, _, _ := strings.Cut(e.Detail, "\n")
		why := fmt.Sprintf("%s stopped by itself at %.3f s: %s", e.Node, e.At.Seconds(), detail)
		if !e.WillRestart {
			return Symptom{Class: Liveness, Kind: "exit", Title: "a node exited", Why: why}, true
		}
		if !found {
			s, found = Symptom{Class: Allowed, Kind: "allowed-exit", Title: "a node exited", Why: why, Allowed: "the server is restarted after a failure"}, true
		}
	}
	return s, found
}

// judgeThresholds adds the breaches of a trial. A short trial with overlapping faults is never valid, so of its failed
// validity checks only those on the measurement itself count. A breach that they may explain is inconclusive.
func (o *Outcome) judgeThresholds(s analysis.Summary, thresholds []string) {
	kept := slices.DeleteFunc(slices.Clone(s.Gates), func(g analysis.Gate) bool { return !g.Pass && !checksMeasurement(g.Name) })
	certain := breaches(s, kept, thresholds)
	o.Symptoms = append(o.Symptoms, certain...)
	for _, b := range breaches(s, nil, thresholds) {
		if !slices.ContainsFunc(certain, func(c Symptom) bool { return c.Kind == b.Kind }) {
			o.inconclusive("the measurement was disturbed, which may explain the " + b.Title)
		}
	}
}

// checksMeasurement reports whether a validity check is about nines or its machine, rather than the schedule or the system.
func checksMeasurement(gate string) bool {
	switch gate {
	case analysis.GateAccounting, analysis.GateAgents, analysis.GateQueues,
		analysis.GateLag, analysis.GateProbes, analysis.GateBusy, analysis.GatePauses, analysis.GateNoise:
		return true
	}
	return false
}

// breaches returns the thresholds that a trial fails if it has only the given validity checks.
func breaches(s analysis.Summary, gates []analysis.Gate, thresholds []string) (all []Symptom) {
	s.Gates = gates
	s.Valid = !slices.ContainsFunc(gates, func(g analysis.Gate) bool { return !g.Pass })
	for i, text := range thresholds {
		t, err := threshold.Parse(text)
		if err != nil { // the scenario parser has checked it
			continue
		}
		for _, r := range t.Evaluate([]analysis.Summary{s}, nil) {
			if r.Status == threshold.Fail {
				all = append(all, Symptom{
					Class: Threshold, Kind: fmt.Sprint("threshold-", i+1), Title: "breach of " + text,
					Why: r.Subject + ": " + r.Detail, wrongResults: r.Safety,
				})
				break
			}
		}
	}
	return all
}

// kindsOf returns the kinds of a search that a fault consists of.
func kindsOf(f *bench.Interval) (kinds []string) {
	fault := faultexpr.Resolve(f.Fault, f.Picked)
	for _, c := range faultexpr.Calls(fault) {
		kinds = append(kinds, cmp.Or(formOfRestart(c), c.InjectedKind()))
	}
	if faultexpr.Has[faultexpr.At](fault) {
		kinds = append(kinds, failpoint)
	}
	return kinds
}

// rolesOf returns the roles that any part of an injected fault has.
func rolesOf(f *bench.Interval) (roles chaos.SearchRole) {
	for _, name := range kindsOf(f) {
		if t := templateOf(name); t != nil {
			roles |= t.Role
		}
	}
	return roles
}

// followers returns the node that the target follower first stood for in each step. It is n1, n2, … whatever its name.
func followers(in *analysis.Input) map[int]string {
	found := make(map[int]string)
	for _, f := range in.Faults {
		for _, t := range f.Targets {
			if t.Name == "follower" && found[f.Step] == "" {
				found[f.Step] = fmt.Sprintf("n%d", slices.Index(in.Facts.Nodes, t.Nodes[0])+1)
			}
		}
	}
	return found
}
