package section

import (
	"math"
	"strings"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

const (
	histogramRows  = 20 // a histogram with more buckets gets wider ones
	histogramWidth = 25 // of the longest bar, in characters
)

// Histograms returns the latency histogram of each system whose latency is known.
func (r *Report) Histograms() (all []Table) {
	for _, s := range r.Run.Cells {
		if h := s.Histogram(); h.Requests > 0 {
			all = append(all, histogram(s, h))
		}
	}
	return all
}

func histogram(s *view.System, h view.Histogram) Table {
	t := newTable("Latency histogram of "+s.Name, 1,
		nameColumn("latency"), numberColumn("requests"), numberColumn("share"), numberColumn("cumulative"), nameColumn(""))
	t.Inline = true
	buckets := h.Buckets
	if len(buckets) > histogramRows {
		buckets = h.Coarse()
	}
	most := h.Failed
	for _, b := range buckets {
		most = max(most, b.Count)
	}
	var sum uint64
	add := func(label string, n uint64) {
		sum += n
		bar := strings.Repeat("#", int(math.Ceil(histogramWidth*float64(n)/float64(most))))
		t.add(text(label), exact(metric.Count, n).with(h.Status), exact(metric.Ratio, h.Share(n)), exact(metric.Ratio, h.Share(sum)), text(bar))
	}
	for _, b := range buckets {
		add(millis(b.From)+" to "+millis(b.To), b.Count)
	}
	if h.Failed > 0 {
		add("failed", h.Failed)
	}
	t.note("All requests of " + humanize.Count(view.CountTrials(h.Trials), "trial") + ", including those during faults.")
	if s.Facts().Virtual {
		t.note("The latency is simulated in virtual time.")
	}
	return t
}
