package server

import (
	"slices"
	"strings"

	"nines/bench"
)

// LogPhrases are the texts by which the log of one server shows what its status does not show, or too briefly for a
// poll. A line has a phrase if it contains it. Another server may print the same words with another meaning, so each
// server declares its own through [ClientFuncs].
type LogPhrases struct {
	// TransferBegins is what a node logs once when it begins to receive a full copy of the data.
	TransferBegins []string
	// TransferEnds is what it logs once at the end of a transfer whose beginning it may not have logged.
	TransferEnds []string

	// What a node logs while it installs a snapshot from another node. The last two mean nothing unless an installation
	// has begun.
	InstallBegins, InstallEnds, InstallAborts string
	// InstallsAfter, if set, is what a process must have logged before, to show that it logs the end of an installation.
	InstallsAfter string
}

// Reader returns a function that reads the lines of one process, and reports its transfers and installations.
func (p LogPhrases) Reader(report func(bench.Event)) func(line string) {
	r := &phraseReader{LogPhrases: p, report: report, logsInstalls: p.InstallsAfter == ""}
	return func(line string) {
		has := func(phrase string) bool { return phrase != "" && strings.Contains(line, phrase) }
		r.readTransfer(has)
		r.readInstall(has)
	}
}

type phraseReader struct {
	LogPhrases
	report func(bench.Event)

	receiving    bool // the transfer in progress has been reported
	installing   bool
	logsInstalls bool
}

// readTransfer reports each transfer once: at its beginning if the log shows that, and otherwise at its end.
func (r *phraseReader) readTransfer(has func(phrase string) bool) {
	switch {
	case slices.ContainsFunc(r.TransferBegins, has):
		r.receiving = true
		r.report(bench.Event{Kind: bench.EventReceiving})
	case !slices.ContainsFunc(r.TransferEnds, has):
	case r.receiving:
		r.receiving = false
	default:
		r.report(bench.Event{Kind: bench.EventReceiving})
	}
}

func (r *phraseReader) readInstall(has func(phrase string) bool) {
	var kind bench.EventKind
	switch r.logsInstalls = r.logsInstalls || has(r.InstallsAfter); {
	case r.logsInstalls && has(r.InstallBegins):
		kind = bench.EventInstalling
	case r.installing && has(r.InstallEnds):
		kind = bench.EventInstalled
	case r.installing && has(r.InstallAborts):
		kind = bench.EventInstallAborted
	default:
		return
	}
	r.installing = kind == bench.EventInstalling
	r.report(bench.Event{Kind: kind})
}

// LogsTransfers reports whether the server's log is known to show every state transfer.
func (c *Cluster) LogsTransfers() bool {
	return c.funcs.LogsTransfers != nil && c.funcs.LogsTransfers()
}
