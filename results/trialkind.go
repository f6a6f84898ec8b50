package results

import (
	"nines/bench"
)

// Kind is what recorded a trial.
type Kind string

// The kinds.
const (
	RunKind    Kind = "run"    // nines run or a Go program generated the load
	WatchKind  Kind = "watch"  // nines watch probed an existing cluster
	ImportKind Kind = "import" // another tool recorded the history or request log that Facts.Elsewhere describes
)

// TrialKind says what follows from the [Kind] of a trial, its host and its workload. Callers ask the question that they
// mean. A new kind of trial then has to answer each question once, instead of at every place that asks it.
// The zero value is a run on nodes that nines started.
type TrialKind struct {
	watch       bool // nines watch recorded it
	existing    bool // it ran on the endpoints host, as every recorded watch does
	copied      bool // it ran on the compose host
	sandboxed   bool // it ran on the sandbox host
	inProcess   bool // it ran on the inproc host
	imported    bool // it is a history or a request log that another tool recorded
	untimed     bool // the imported file has no timestamps
	unscheduled bool // the imported file has no scheduled send times
	probes      bool // there are probes
	onlyProbes  bool // there is no other load
	broker      bool // the workload is messages
	election    bool // the workload is leader-election
	routed      bool // a proxy or a client library chooses the node of each request of the workload
	watchers    bool // the workload is watchers
	application bool // the workload went through the user's application
}

// KindOf returns the kind of a trial. Each trait follows from one field, whose zero value means an ordinary run. So
// Facts that a program fills only in part have just the traits that they state.
func KindOf(f *Facts) TrialKind {
	k := TrialKind{
		watch:       f.Kind == WatchKind,
		existing:    f.Host == Endpoints,
		copied:      f.Host == ComposeHost,
		sandboxed:   f.Host == "sandbox",
		inProcess:   f.Host == "inproc",
		probes:      f.Probe != 0,
		onlyProbes:  f.Probing,
		broker:      f.Object == bench.Messages,
		election:    f.Object == bench.Election,
		routed:      f.Route != "",
		watchers:    f.Object == bench.Watches,
		application: f.Application != nil,
	}
	if e := f.Elsewhere; f.Kind == ImportKind && e != nil {
		k.imported = true
		k.untimed = e.Untimed
		k.unscheduled = !e.Due
	}
	return k
}

// IsWatch reports whether nines watch recorded the trial. It is for wording. To decide what is measured or
// checked, ask one of the questions below.
func (k TrialKind) IsWatch() bool { return k.watch }

// IsImported reports whether another tool recorded the trial. It is for wording, and for code that is about
// the imported file itself.
func (k TrialKind) IsImported() bool { return k.imported }

// OnExistingCluster reports whether nines was a client of a cluster that it did not start, in a run or a watch.
// Such a cluster has other clients, a configuration that nines does not know, and perhaps a proxy or further nodes.
// All of that is also true of the copy of a Compose project.
func (k TrialKind) OnExistingCluster() bool { return k.existing || k.copied }

// OnPrivateCopy reports whether that cluster was the copy of a Compose project. nines then knows all its nodes, brings them
// down itself, sees every other exit, and cannot move them to other machines.
func (k TrialKind) OnPrivateCopy() bool { return k.copied }

// OnEndpoints reports whether it was any other existing cluster, of which nines knows only the addresses that the user named.
func (k TrialKind) OnEndpoints() bool { return k.existing }

// StartedCluster reports whether nines started the nodes, and so knows all of them and how they are configured.
// It does not for an existing cluster or an imported history.
func (k TrialKind) StartedCluster() bool { return !k.OnExistingCluster() && !k.imported }

// HasLocalServers reports whether the nodes were processes that nines started on its own machine. They do not
// have the priority of the load generator, so the send lag does not show whether they waited for a CPU.
func (k TrialKind) HasLocalServers() bool { return k.sandboxed || k.copied }

// InProcess reports whether the nodes ran inside the process of the trial, and so have no CPU time or memory of their own.
func (k TrialKind) InProcess() bool { return k.inProcess }

// HasScenario reports whether a scenario chose the load and the probes, and the load engine kept to its schedule.
// A watch skips probes while the service is slow, and another tool chose the load of an imported history.
func (k TrialKind) HasScenario() bool { return !k.watch && !k.imported }

// KnowsFaults reports whether the trial's faults are all that happened to the system, with their true times.
// The faults of a watch are annotations: the user may make them at any time, or not at all.
func (k TrialKind) KnowsFaults() bool { return !k.watch }

// HasFixedMinOutage reports whether outages are counted from the length Facts.MinOutage. A watch may have no
// healthy period from which to derive a threshold, as the other kinds do.
func (k TrialKind) HasFixedMinOutage() bool { return k.watch }

// HasNodeStates reports whether the nodes could be queried for their states and counters. An imported history
// has only what the clients saw.
func (k TrialKind) HasNodeStates() bool { return !k.imported }

// KnowsWorkload reports whether nines generated the operations, and so knows the initial data, what each
// operation is for, and why it failed. An imported history may begin with any data, and states only outcomes.
func (k TrialKind) KnowsWorkload() bool { return !k.imported }

// HasTimes reports whether the operations have timestamps. An imported history may give only their order.
func (k TrialKind) HasTimes() bool { return !k.untimed }

// HasScheduledTimes reports whether the operations have scheduled send times, and so a send lag. Most other
// tools record only when they sent a request.
func (k TrialKind) HasScheduledTimes() bool { return !k.unscheduled }

// OutagesFromWorkload reports whether the workload's operations stand in for probes. A run without probes chose
// not to measure outages, but an imported history rarely has any.
func (k TrialKind) OutagesFromWorkload() bool { return k.imported && !k.probes }

// OnlyProbesService reports whether the whole load is the probes of an existing cluster. They share a limited
// number of connections, so a probe that was never sent says nothing about the service.
func (k TrialKind) OnlyProbesService() bool { return k.OnExistingCluster() && k.onlyProbes }

// UsesBroker reports whether the operations publish and receive messages, instead of reading and writing keys.
// Facts.Messages does not tell, because it is missing if the trial ended before the drain.
func (k TrialKind) UsesBroker() bool { return k.broker }

// ElectsHolder reports whether the workload is the guarded writes of an elected holder of a lock.
func (k TrialKind) ElectsHolder() bool { return k.election }

// NodeOf returns the node that an operation was addressed to, or [bench.NoNode]. If the load does not choose the nodes,
// an operation that was never sent has none, whichever its sample names.
func (k TrialKind) NodeOf(s *bench.Sample) uint16 {
	lackedHolder := k.election && s.Kind == bench.Write && !s.IsGuarded() && s.Outcome == bench.Rejected
	if s.Class == bench.Main && !k.LoadChoosesNodes() && (lackedHolder || s.Outcome == bench.Dropped) {
		return bench.NoNode
	}
	return s.Node
}

// LoadChoosesNodes reports whether each request of the workload went to the node that the load chose for it. A route
// chooses by itself, and so does the client of a lock's holder.
func (k TrialKind) LoadChoosesNodes() bool { return !k.routed && !k.election }

// HasApplication reports whether the workload went through the user's application, and only the probes to the nodes.
func (k TrialKind) HasApplication() bool { return k.application }

// HasWatchers reports whether the history has the events of watched keys. It has nothing to do with nines watch.
func (k TrialKind) HasWatchers() bool { return k.watchers }

// OnlyObserves reports whether the trial is a watch, or sends nothing but probes to an existing cluster. Such a
// trial has no transient of its own making to wait for.
func (k TrialKind) OnlyObserves() bool { return k.IsWatch() || k.OnlyProbesService() }
