package project

// Options configure a projection.
type Options struct {
	SLO   float64 // availability target, such as 0.9999
	Years int     // number of years to simulate
	Seed  uint64
	// Incomplete says which trials the runs lack. Any of them may have had a long outage, so no SLO is met.
	Incomplete string
}

// Validate returns an error if an option is out of range.
func (o Options) Validate() error {
	switch {
	case !(o.SLO > 0 && o.SLO < 1):
		return errSLO
	case o.Years < 1 || o.Years > maxYears:
		return errYears
	}
	return nil
}

// A Projection is the projected year of one system. Times are in seconds.
type Projection struct {
	Incomplete string `json:"incomplete,omitempty"` // see [Options]

	System   string `json:"system"`
	Nodes    int    `json:"nodes"`
	Modelled bool   `json:"modelled"`
	Episodes int    `json:"episodes"` // number of episodes used
	SLO      Figure `json:"slo"`
	Rates    string `json:"rates"`
	// Resolution is the probe period, which limits the precision of the outages. It is 0 if unknown.
	Resolution Figure `json:"resolution_s"`

	// Expected is the expected yearly downtime with its confidence interval, by which [Compare] ranks systems.
	Expected Expectation `json:"expected"`
	// LessThan names the systems that have significantly more downtime. [Rank] sets it.
	LessThan []string `json:"less_downtime_than,omitempty"`

	// From and To are the range of the expected yearly downtime: from the best case at low rates to the
	// worst case at high rates, including unmeasured classes.
	From Figure `json:"from_s"`
	To   Figure `json:"to_s"`
	// Estimate is the central estimate of the yearly downtime, Mid.Expected. It is NaN if the episodes
	// support none: Undetermined is set, unmeasured classes could add much to it, or nothing caused an
	// outage.
	Estimate Figure `json:"estimate_s"`
	// Undetermined means that the Expected values rest mostly on assumptions, because outages were
	// censored or there are too few episodes. Only the ranges are then meaningful.
	Undetermined bool `json:"undetermined"`
	// SLOResult compares the range with the downtime that the SLO allows. It is never [SLOMet] if an outage
	// had not ended when last seen, if its fault has no rate, or if the SLO was missed without any fault.
	SLOResult SLOResult `json:"slo_result"`
	// Warnings say where an assumption stands in for a measured outage, and which input is probably wrong.
	Warnings []string `json:"warnings,omitempty"`
	// MostNines and LeastNines are the downtime range From to To, expressed as nines of availability.
	MostNines  Figure `json:"most_nines"`
	LeastNines Figure `json:"least_nines"`
	// Decides is the fault class that contributes the most uncertainty, and By is the width of its
	// downtime range in seconds per year.
	Decides string `json:"decides"`
	By      Figure `json:"decides_s"`
	// Of says whether this is the downtime of reads or of writes, whichever is worse. It is empty if
	// they were not distinguished. Kinds has both.
	Of    string     `json:"of,omitempty"`
	Kinds []KindYear `json:"kinds,omitempty"`
	// Lost is the acknowledged writes lost per year. It is nil if they were not counted.
	Lost *Loss `json:"lost_writes,omitempty"`
	// Planned is the part of the yearly downtime at mid rates that is due to planned maintenance.
	Planned KindYear `json:"planned"`

	// LowerBound means that some outages had not ended when observation stopped.
	LowerBound bool `json:"lower_bound"`
	// Ruled is the upper bound on yearly downtime at mid rates if no injected fault caused an outage,
	// and otherwise NaN.
	Ruled Figure `json:"at_most_s"`
	// Worst is the upper bound on yearly downtime at mid rates if every unmeasured fault causes an
	// outage until its repair.
	Worst Figure `json:"with_unmeasured_at_worst_s"`

	Mid  Outlook `json:"mid"`
	Low  Outlook `json:"low"`
	High Outlook `json:"high"`

	Classes    []Cost       `json:"classes"`    // the costliest first
	Unmeasured []Unmeasured `json:"unmeasured"` // the worst first
	Unrated    []Unrated    `json:"unrated"`
	NA         []string     `json:"not_suffered,omitempty"` // the unmeasured classes whose faults could not be injected
	LeftOut    []string     `json:"left_out,omitempty"`
	Next       []Advice     `json:"next"` // what to measure next, the most useful first

	draws []classDraws // per-class Monte Carlo draws, for [Compare]
	open  bool         // some measured outages are beyond the range, so To is no upper bound
}

// An SLOResult says whether the expected yearly downtime is within an SLO.
type SLOResult string

// The possible values of [SLOResult].
const (
	SLOMet          SLOResult = "met"          // the SLO is met even at the upper end of the downtime range
	SLOMissed       SLOResult = "missed"       // the SLO is missed even at the lower end of the downtime range
	SLOInconclusive SLOResult = "inconclusive" // the range includes the SLO, or omits measured outages
)

// A KindYear is the expected yearly downtime of reads, of writes or from planned maintenance, with its
// range at mid rates.
type KindYear struct {
	Of       string `json:"of"`
	From     Figure `json:"from_s"`
	Expected Figure `json:"expected_s"`
	To       Figure `json:"to_s"`
}

// Quiet reports whether no injected fault caused an outage. The expected downtime can still be above 0,
// from overlapping crashes.
func (p *Projection) Quiet() bool {
	for _, c := range p.Classes {
		if c.Outages > 0 {
			return false
		}
	}
	return true
}

// An Outlook is the projected year with all rates at their low, mid or high value.
type Outlook struct {
	Expected     Figure `json:"expected_s"`       // E[D], assuming that outages which lasted until healing last until the repair
	SD           Figure `json:"sd_s"`             // standard deviation between years, by formula
	StdErr       Figure `json:"standard_error_s"` // standard error of E[D], due to the limited number of episodes
	Lo           Figure `json:"lo_s"`             // 95% range of E[D], over the measured classes
	Hi           Figure `json:"hi_s"`
	Worst        Figure `json:"with_unmeasured_at_worst_s"` // Hi plus the worst case of the unmeasured classes; NaN if that is unknown
	Availability Figure `json:"availability"`
	Nines        Figure `json:"nines"`
	NoOutage     Figure `json:"p_no_outage"` // probability of a year without an outage
	// Years summarizes the simulated years.
	Years Years `json:"simulated"`
}

// Years holds statistics of the downtime in simulated years.
type Years struct {
	N      int    `json:"years"`
	Mean   Figure `json:"mean_s"`
	SD     Figure `json:"sd_s"`
	Median Figure `json:"median_s"`
	P95    Figure `json:"p95_s"`
	P99    Figure `json:"p99_s"`
	Meets  Figure `json:"p_meets_slo"`
	// AtWorst and AtBest are the probability that a year meets the SLO, in the worst and the best case
	// that the episodes allow.
	AtWorst Figure `json:"p_meets_slo_at_worst"`
	AtBest  Figure `json:"p_meets_slo_at_best"`
	Error   Figure `json:"p_meets_slo_error"` // standard error of Meets, due to the limited number of years
	None    Figure `json:"p_no_outage"`
}

// A Cost is the yearly downtime caused by one class of faults.
type Cost struct {
	Class    string   `json:"class"`
	Faults   []string `json:"faults"` // the injected faults whose episodes measure this class
	Rate     Rates    `json:"per_year"`
	How      string   `json:"how"`
	Episodes int      `json:"episodes"`
	Outages  int      `json:"with_outage"`
	Censored int      `json:"censored"`
	Bound    Bound    `json:"bound"`
	Lasted   int      `json:"lasted_until_healed"` // number of outages that lasted until healing
	Planned  bool     `json:"planned,omitempty"`   // planned maintenance
	Presumed bool     `json:"presumed"`            // fault durations are unknown, so outages are assumed to have ended by themselves
	Why      string   `json:"why"`
	Repair   string   `json:"repair,omitempty"`
	Mean     Figure   `json:"outage_s"` // mean outage in the mid scenario
	StdErr   Figure   `json:"standard_error_s"`
	Low      Figure   `json:"low_s"` // yearly downtime at low rates
	Expected Figure   `json:"expected_s"`
	High     Figure   `json:"high_s"`
	From     Figure   `json:"from_s"` // From and To are the 95% range of Expected
	To       Figure   `json:"to_s"`
	// Lo and Hi are the confidence interval of Expected, as in an [Estimate].
	Lo Figure `json:"ci_lo_s"`
	Hi Figure `json:"ci_hi_s"`
	// Undetermined means that Expected rests mostly on assumptions, so only the range From to To is
	// meaningful.
	Undetermined bool `json:"undetermined"`
	// Active is the mean number of these faults that are active at once. It is 0 if the repair time is
	// unknown.
	Active Figure `json:"mean_active"`
	// Until is the fraction of faults whose outage outlasts the longest injected fault, and so may last
	// until the repair. UntilLo and UntilHi are its 95% interval.
	Until   Figure `json:"p_until_repair"`
	UntilLo Figure `json:"p_until_repair_lo"`
	UntilHi Figure `json:"p_until_repair_hi"`
	Share   Figure `json:"share"` // fraction of the total expected downtime
	// AtMost and Share95 are set if none of n faults caused an outage. With 95% confidence, at most the
	// fraction Share95 = 1-0.05^(1/n) of such faults does. AtMost is the yearly downtime if that many
	// do, each until its repair.
	AtMost     *Figure `json:"at_most_s,omitempty"`
	Share95    *Figure `json:"p_outage_at_most,omitempty"`
	IfRepair   *Figure `json:"if_repair_bound_s,omitempty"` // if fault durations are unknown: the yearly downtime if all outages last until the repair
	Note       string  `json:"note,omitempty"`
	Source     string  `json:"source,omitempty"`
	Assumption string  `json:"assumption,omitempty"`
}

// Rates is the JSON form of a [Range].
type Rates struct {
	Low  Figure `json:"low"`
	Mid  Figure `json:"mid"`
	High Figure `json:"high"`
}

// String formats the rate, with its range if it has one.
func (r Rates) String() string {
	return Range{float64(r.Low), float64(r.Mid), float64(r.High)}.String()
}

func rates(r Range) Rates { return Rates{Figure(r.Low), Figure(r.Mid), Figure(r.High)} }

// Unmeasured is a class that has a rate but no episodes. It is not part of the expected downtime.
type Unmeasured struct {
	Class  string   `json:"class"`
	Faults []string `json:"faults"` // the faults to inject in order to measure this class
	Rate   Rates    `json:"per_year"`
	// AtWorst is the class's yearly downtime if every fault causes an outage until its repair. It is NaN
	// if the repair time is unknown.
	AtWorst    Figure `json:"at_worst_s"`
	Planned    bool   `json:"planned,omitempty"`
	How        string `json:"how"`
	Repair     string `json:"repair,omitempty"`
	Source     string `json:"source,omitempty"`
	Assumption string `json:"assumption,omitempty"`

	repair float64 // the most that a fault costs on average; NaN if unknown
}

// Worst returns the class's yearly downtime in scenario s if every fault causes an outage until its
// repair. The high rate may be above 0 even if the mid rate is not.
func (u *Unmeasured) Worst(s Scenario) Figure {
	rate := [...]Figure{u.Rate.Low, u.Rate.Mid, u.Rate.High}[s]
	if rate == 0 {
		return 0
	}
	return distinct(float64(rate) * u.repair)
}

// Unrated is a fault that was measured but has no rate. It is not part of the expected downtime.
type Unrated struct {
	Fault    string `json:"fault"`
	Episodes int    `json:"episodes"`
	Mean     Figure `json:"outage_s"`
}

// Advice is one suggestion for what to measure next.
type Advice struct {
	Class string `json:"class"`
	Aim   Aim    `json:"aim"`
	What  string `json:"what"` // the suggestion as text
	// Less is how many seconds the suggested measurement could take off the upper bound of the yearly
	// downtime.
	Less Figure `json:"less_s"`
}

// An Aim is the purpose of a suggested measurement.
type Aim string

// The possible values of [Aim].
const (
	Hidden  Aim = "see what it may cost" // the class was not measured, or its faults were too short
	Tighter Aim = "narrow the range"     // more episodes would narrow the class's range
)
