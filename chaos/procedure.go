package chaos

import (
	"slices"
	"strings"
)

// A procedure holds the options of planned maintenance, as written. The zero value selects the defaults.
type procedure struct {
	order      string // which node is next
	switchover string // whether a leader transfers its leadership before it is stopped
	wait       string // what to wait for before the next node
	release    string // which release the nodes start with
}

// The options of a procedure.
const (
	inNodeOrder    = "order=nodes"
	followersFirst = "order=followers-first"
	leaderFirst    = "order=leader-first"

	alwaysSwitchOver = "switchover"
	autoSwitchOver   = "switchover=auto"

	waitForProcess = "wait=process"
	waitForReady   = "wait=ready"
	waitForCatchUp = "wait=caught-up"

	upgrade  = "upgrade"
	rollback = "rollback"
)

// replaceOptions and restartOptions are the options that each of these faults accepts.
var (
	replaceOptions = []string{inNodeOrder, followersFirst, leaderFirst, alwaysSwitchOver, autoSwitchOver, waitForProcess, waitForReady, waitForCatchUp}
	restartOptions = slices.Concat(replaceOptions, []string{upgrade, rollback})
)

// procedureParams documents [replaceOptions].
var procedureParams = []Param{
	{"order=", "which node is next, given the leader at that moment", "nodes (n1, n2, n3; the default), followers-first or leader-first"},
	{"switchover", "a leader transfers its leadership before it is stopped", "switchover, or switchover=auto to omit it on a system that has none"},
	{"wait=", "what to wait for before the next node", "process (it has been started), ready (it passes the readiness check) or caught-up (it has also applied the leader's log; the default)"},
}

// fieldOf returns the field that holds an option.
func (p *procedure) fieldOf(option string) *string {
	switch name, _, _ := strings.Cut(option, "="); name {
	case "order":
		return &p.order
	case "switchover":
		return &p.switchover
	case "wait":
		return &p.wait
	}
	return &p.release
}

// options returns the options that are set, in their canonical order.
func (p procedure) options() []string {
	all := []string{p.release, p.order, p.switchover, p.wait}
	return slices.DeleteFunc(all, func(option string) bool { return option == "" })
}

func (p procedure) needs() Caps {
	if p.switchover == alwaysSwitchOver {
		return CanTransfer
	}
	return 0
}
