package metric

import (
	"fmt"
	"math"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/speed"
	"nines/results"
)

// The latencies that code refers to. All are named [baseline_|fault_][read_|write_]latency_PERCENTILE_ms.
const (
	LatencyP50  ID = "latency_p50_ms"
	LatencyP90  ID = "latency_p90_ms"
	LatencyP95  ID = "latency_p95_ms"
	LatencyP99  ID = "latency_p99_ms"
	LatencyP999 ID = "latency_p999_ms"
	LatencyMax  ID = "latency_max_ms"
	BaselineP50 ID = "baseline_latency_p50_ms"
	BaselineP99 ID = "baseline_latency_p99_ms"
	BaselineMax ID = "baseline_latency_max_ms"
	FaultP99    ID = "fault_latency_p99_ms"
)

// A percentile is one statistic of the latency of all requests, or of only the reads or the writes.
type percentile struct {
	q        float64
	label    string
	words    string
	access   string // read, write, or empty for all requests
	requires Need
}

func percentileAt(q float64) percentile {
	switch label := fmt.Sprintf("%g", 100*q); q {
	case 0.5:
		return percentile{q: q, label: "p50", words: "median"}
	case 1:
		return percentile{q: q, label: "max", words: "highest"}
	default:
		return percentile{q: q, label: "p" + strings.ReplaceAll(label, ".", ""), words: label + "th percentile"}
	}
}

func (p percentile) id(prefix string) ID { return ID(prefix + p.label + "_ms") }

// latencies declares the percentiles of the successful requests.
func latencies() []Metric {
	p50, p90, p95, p99 := percentileAt(0.5), percentileAt(0.9), percentileAt(0.95), percentileAt(0.99)
	p999, highest := percentileAt(0.999), percentileAt(1)
	all := []Metric{
		p50.overall().in(SpeedTable).benchmarked(GoUnits{NoFaults: "p50-sec"}),
		p90.overall().benchmarked(GoUnits{NoFaults: "p90-sec"}),
		p95.overall().in(SpeedTable),
		p99.overall().in(SpeedTable).benchmarked(GoUnits{NoFaults: "p99-sec", Faults: "p99-sec"}),
		p999.overall().in(SpeedTable),
		highest.overall().in(SpeedTable),
		p50.baseline().benchmarked(GoUnits{Faults: "baseline-p50-sec"}),
		p95.baseline(),
		p99.baseline().benchmarked(GoUnits{Faults: "baseline-p99-sec"}),
		highest.baseline(),
		p50.underFault().in(FaultLatencyTable),
		p95.underFault().in(FaultLatencyTable),
		p99.underFault().in(FaultLatencyTable).benchmarked(GoUnits{Faults: "fault-p99-sec"}),
	}
	for _, only := range []percentile{{access: "read", requires: WorkloadReads}, {access: "write", requires: WorkloadWrites}} {
		for _, p := range []percentile{p50, p95, p99} {
			p.access = only.access
			p.requires = only.requires
			all = append(all, p.overall().in(AccessTable), p.baseline().in(BaselineAccessTable), p.underFault().in(FaultAccessTable))
		}
	}
	return all
}

// declare returns what the periods have in common.
func (p percentile) declare(prefix string) Metric {
	requests := "requests"
	if p.access != "" {
		prefix += p.access + "_"
		requests = p.access + "s"
	}
	return Metric{
		ID:       p.id(prefix + "latency_"),
		Unit:     Milliseconds,
		Better:   results.Less,
		Group:    groupOfQuantile(p.q),
		Missing:  TooFewSamples,
		Requires: p.requires,
		Omits:    ErrorRate,
		Tail:     1 - p.q,
		Definition: p.words + " latency of the successful " + requests +
			", measured from the scheduled send time so that queueing counts",
	}
}

func (p percentile) overall() Metric {
	m := p.declare("")
	m.Trial = func(s *analysis.Summary) Sample {
		x := p.of(&s.Response, s.Impacts)
		x.Weak = s.Response.Successful == nil && s.Weak("response", p.q)
		return x
	}
	return m.alsoDuringFaults(p.during)
}

func (p percentile) baseline() Metric {
	m := p.declare("baseline_")
	m.Omits = BaselineErrorRate
	m.Definition += beforeFaults
	m.Trial = func(s *analysis.Summary) Sample { return p.of(&s.Steady.Response, s.Steady.Impacts) }
	return m
}

func (p percentile) underFault() Metric {
	m := p.declare("fault_")
	m.Definition += ", while a fault was active"
	m.Episode = p.during
	return m
}

func (p percentile) during(e *Episode) Sample {
	requests := p.among(e.Latency)
	x := p.of(e.Latency, e.Impacts)
	x.Weak = x.Present() && p.q < 1 && !speed.Supported(p.q, int(requests.N))
	return x
}

// of returns the percentile of a period, given what the validity checks found in it.
func (p percentile) of(all *analysis.Quantiles, impacts []flaws.Impact) Sample {
	requests := p.among(all)
	x := Latency(requests, p.q)
	missing := missingIn(impacts, flaws.Errors).Omitted
	if missing == 0 || !x.Present() {
		return x
	}
	rise := missingIn(impacts, groupOfQuantile(p.q)).Error
	return x.allowingFor(x.Lower, min(x.Upper+float64(rise), highestPercentile(speed.OfSuccessful(requests), p.q, missing)))
}

// among returns the percentiles of the requests that p covers, or nil.
func (p percentile) among(all *analysis.Quantiles) *analysis.Quantiles {
	switch {
	case all == nil || p.access == "":
		return all
	case p.access == "read":
		return all.Reads
	}
	return all.Writes
}

// groupOfQuantile returns the group of the nearest percentile that is at least as sensitive.
func groupOfQuantile(q float64) flaws.MetricGroup {
	switch {
	case q <= 0.5:
		return flaws.P50
	case q <= 0.9:
		return flaws.P90
	case q <= 0.99:
		return flaws.P99
	}
	return flaws.Tail
}

// Latency is a percentile of the successful requests: q is 0.5, 0.9, 0.95, 0.99, 0.999 or 1.
func Latency(all *analysis.Quantiles, q float64) Sample {
	if all == nil {
		return None()
	}
	all = speed.OfSuccessful(all)
	value := quantile(all, q)
	if all.N == 0 || math.IsInf(float64(value), 1) { // the percentile is that of a failed request
		return None()
	}
	return Of(value)
}

// quantile returns the recorded q-quantile, or NaN if there is none.
func quantile(all *analysis.Quantiles, q float64) analysis.MS {
	value, ok := map[float64]analysis.MS{0.5: all.P50, 0.9: all.P90, 0.95: all.P95, 0.99: all.P99, 0.999: all.P999, 1: all.Max}[q]
	if !ok {
		return analysis.MS(math.NaN())
	}
	return value
}

// ResponseQuantile is the quantile of a response time, whose histograms can be merged over trials, and otherwise 0.
func (m Metric) ResponseQuantile() float64 {
	if strings.HasPrefix(string(m.ID), "response_") {
		return m.Quantile
	}
	return 0
}
