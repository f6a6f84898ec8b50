package section

import (
	"fmt"
	"slices"

	"nines/analysis/internal/verdict"
	"nines/analysis/internal/view"
	"nines/analysis/txn"
)

// isolation reports the strongest isolation level that all of a system's histories satisfy, and an anomaly
// that rules out a stronger one. It says nothing if they are all strictly serializable as claimed.
func isolation(s *view.System) []Message {
	var weakest *verdict.Isolation
	levels := append(txn.Levels(), "")
	for _, t := range s.Trials {
		for _, c := range t.Checks {
			if i := c.Isolation; i != nil && (weakest == nil || slices.Index(levels, i.Strongest) > slices.Index(levels, weakest.Strongest)) {
				weakest = i
			}
		}
	}
	asClaimed := s.Facts().Guarantees.Txns == string(txn.StrictSerializable)
	// A transfer writes every key that it reads, so it cannot show write skew.
	cannotShowSkew := s.Facts().Bank != nil
	if weakest == nil || weakest.Strongest == txn.StrictSerializable && (asClaimed || cannotShowSkew) {
		return nil
	}
	text := fmt.Sprintf("The strongest level that %s satisfied is %s.", s.Name, levelName(weakest.Strongest))
	if weakest.Strongest == "" {
		text = fmt.Sprintf("%s was not shown to satisfy any level.", s.Name)
	}
	if weakest.Violated != "" {
		text += fmt.Sprintf(" It showed %s, which %s forbids.", txn.Describe(weakest.Anomaly), levelName(weakest.Violated))
	}
	return []Message{{Label: "Isolation", Text: text}}
}

// weakIsolationOf returns the level that a system of a scorecard claims, or "" if that is strict serializability.
func weakIsolationOf(s *view.Score) txn.Level {
	if len(s.Steps.Faults.Trials) == 0 {
		return ""
	}
	if level := txn.Level(s.Facts().Guarantees.Txns); level != txn.StrictSerializable {
		return level
	}
	return ""
}

// levelName returns the usual name of an isolation level.
func levelName(level txn.Level) string {
	switch level {
	case txn.StrictSerializable:
		return "strict serializability"
	case txn.Serializable:
		return "serializability"
	case txn.SnapshotIsolation:
		return "snapshot isolation"
	case txn.ReadCommitted:
		return "read committed"
	}
	return string(level)
}
