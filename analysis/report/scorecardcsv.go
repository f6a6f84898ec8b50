package report

import (
	"errors"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/table"
	"nines/results"
)

// writeScorecardCSV writes the values of scorecard.json, under the same names. The columns do not depend on what was measured.
func writeScorecardCSV(dir string, c *scorecard.Card, scores []view.Score) (err error) {
	for name, lines := range map[string][][]string{
		scorecard.SystemsCSV: systemLines(c.Rows),
		scorecard.FaultsCSV:  faultLines(scores),
		scorecard.RoundsCSV:  roundLines(c),
		scorecard.SizesCSV:   sizeLines(c.Rows),
	} {
		err = errors.Join(err, results.WriteFile(filepath.Join(dir, name), func(w io.Writer) error { return table.Write(w, lines) }))
	}
	return err
}

// A csvRow holds cells with the names of their columns.
type csvRow struct{ names, cells []string }

func (r *csvRow) add(name, cell string) {
	r.names = append(r.names, name)
	r.cells = append(r.cells, cell)
}

// addValue adds three numbers, and a note with everything that qualifies them.
func (r *csvRow) addValue(name string, v scorecard.Value) {
	number := func(x *float64) string {
		if x == nil {
			return ""
		}
		return table.Number(*x)
	}
	note := v.Missing
	switch {
	case v.AtLeast:
		note = "at least"
	case v.Under > 0:
		note = "under " + table.Number(v.Under)
	}
	r.add(name, number(v.Value))
	r.add(name+"_low", number(v.Low))
	r.add(name+"_high", number(v.High))
	r.add(name+"_note", strings.Trim(note+";"+v.Mark, ";"))
}

func systemLines(rows []scorecard.Row) [][]string {
	lines := [][]string{systemRow(&scorecard.Row{}).names}
	for i := range rows {
		lines = append(lines, systemRow(&rows[i]).cells)
	}
	return lines
}

func systemRow(s *scorecard.Row) (r csvRow) {
	r.add("system", s.System)
	r.add("commit_protocol", strconv.FormatBool(s.Commit))
	r.add("origin", string(s.Origin))
	r.add("changed_settings", strings.Join(s.Changed, ";"))
	r.add("verdict", string(s.Verdict))
	r.add("violation_expected", strconv.FormatBool(s.Expected))
	r.addValue("expected_downtime_s_per_year", s.Downtime)
	r.addValue("nines_per_year", s.Nines)
	r.addValue("max_throughput_ops_s", s.Throughput)
	r.addValue("half_load_p50_ms", s.P50)
	r.addValue("half_load_p99_ms", s.P99)
	r.addValue("messages_per_write", s.Messages)
	r.addValue("fsyncs_per_write", s.Syncs)
	r.addValue("low_rate_p50_ms", s.LowRateP50)
	r.addValue("three_regions_p50_ms", s.RegionP50)
	r.addValue("all_nodes_p99_ms", s.AllNodesP99)
	r.addValue("all_nodes_success_ratio", s.AllNodesGood)
	r.addValue("crash_write_downtime_ms", s.Crash)
	r.addValue("partition_write_downtime_ms", s.Partition)
	r.addValue("partition_error_rate", s.PartitionErrors)
	r.addValue("coordinator_crash_in_doubt_ms", s.InDoubt)
	r.add("transport", s.Transport)
	r.add("time", s.Time)
	r.add("own_files", strconv.FormatBool(s.OwnFiles))
	r.add("qualifiers", strings.Join(s.Qualifiers, ";"))
	r.addValue("idle_messages_per_s", s.IdleMessages)
	r.addValue("idle_fsyncs_per_s", s.IdleSyncs)
	r.addValue("messages_per_further_write", s.WriteMessages)
	r.addValue("fsyncs_per_further_write", s.WriteSyncs)
	r.addValue("messages_per_further_read", s.ReadMessages)
	r.addValue("fsyncs_per_further_read", s.ReadSyncs)
	r.addValue("low_rate_read_p50_ms", s.ReadP50)
	r.addValue("three_regions_read_p50_ms", s.RegionReadP50)
	r.addValue("hot_key_p50_ms", s.HotKeyP50)
	r.addValue("hot_key_p99_ms", s.HotKeyP99)
	r.addValue("hot_key_crash_write_downtime_ms", s.HotKeyCrash)
	r.addValue("hot_key_follower_crash_write_downtime_ms", s.HotKeyFollowerCrash)
	r.addValue("hot_key_commits_ops_s", s.HotKeyCommits)
	r.addValue("few_accounts_commits_ops_s", s.FewAccountsCommits)
	r.addValue("crash_other_shards_write_downtime_ms", s.OtherShards)
	r.addValue("restart_to_full_redundancy_ms", s.RedundancyAfterRestart)
	r.addValue("reconnection_to_full_redundancy_ms", s.RedundancyAfterPartition)
	r.addValue("conflicts_p50_ms", s.ConflictP50)
	r.addValue("conflicts_p99_ms", s.ConflictP99)
	r.add("overloaded_in", s.OverloadedIn)
	trials, findings := "", ""
	if e := s.Exploration; e != nil {
		trials, findings = strconv.Itoa(e.Trials), strconv.Itoa(len(e.Findings))
	}
	r.add("explore_trials", trials)
	r.add("explore_findings", findings)
	return r
}

func sizeLines(rows []scorecard.Row) [][]string {
	lines := [][]string{sizeRow("", scorecard.Size{}).names}
	for i := range rows {
		for _, size := range rows[i].Sizes {
			lines = append(lines, sizeRow(rows[i].System, size).cells)
		}
	}
	return lines
}

func sizeRow(system string, s scorecard.Size) (r csvRow) {
	r.add("system", system)
	r.add("nodes", strconv.Itoa(s.Nodes))
	r.addValue("capacity_ops_s", s.Capacity)
	r.addValue("busiest_node_utilization", s.Busiest)
	return r
}

func faultLines(scores []view.Score) [][]string {
	lines := [][]string{faultRow(new(view.Score), "", scorecard.Fault{}, view.FaultCell{}).names}
	for i := range scores {
		s := &scores[i]
		stored := storedFaults(s)
		for row, c := range s.FaultCells() {
			lines = append(lines, faultRow(s, faultgrid.Labels(s.Faults.FaultTable)[row], stored[row], c).cells)
		}
	}
	return lines
}

func faultRow(s *view.Score, label string, f scorecard.Fault, c view.FaultCell) (r csvRow) {
	f.Outage.Mark = c.Status().Word() // as in the table, a violation counts even if the median leaves its trial out
	r.add("system", s.Name)
	r.add("fault", f.Fault)
	r.add("label", label)
	r.addValue("slo_outage_ms", f.Outage)
	r.addValue("success_ratio", f.Good)
	r.add("injections", strconv.Itoa(f.Injections))
	r.add("recovered", strconv.Itoa(f.Recovered))
	r.add("lost_writes", table.Number(c.Lost.Estimate))
	r.add("degraded", strconv.FormatBool(c.Degraded))
	r.add("no_leader", strconv.FormatBool(f.NoLeader))
	r.add("best", strconv.FormatBool(c.Best))
	r.add("letters", faultgrid.Letters(c))
	r.add("worse_than", strings.Join(f.WorseThan, ";"))
	r.add("transport", s.Transport())
	r.add("slow", strconv.Itoa(f.Slow))
	r.add("never_caught_up", strconv.Itoa(f.NeverCaughtUp))
	r.add("time", s.Time())
	return r
}

func roundLines(c *scorecard.Card) [][]string {
	measured := func(x float64) string {
		if x == 0 {
			return ""
		}
		return table.Number(x)
	}
	lines := [][]string{{
		"system", "reference", "sessions", "rounds", "throughput_ops_s", "ratio", "ratio_low", "ratio_high",
		"result", "slower_than", "cpu_us_per_op", "nines_cpu_us_per_op", "busy_cpus",
	}}
	for _, class := range c.Comparisons {
		for _, s := range class.Systems {
			lines = append(lines, []string{
				s.Name, class.Reference, strconv.Itoa(class.Sessions), strconv.Itoa(s.Rounds), measured(s.Throughput),
				measured(s.Ratio.Value), measured(s.Ratio.Low), measured(s.Ratio.High),
				string(s.Result), strings.Join(s.SlowerThan, ";"), measured(s.CPU), measured(s.Own), measured(s.Busy),
			})
		}
	}
	return lines
}
