// Package project projects yearly downtime and availability from fault injection results. It combines
// the measured outage of each fault ([Episode]) with how often such faults occur and how long their
// repair takes ([Table]) into a [Projection].
//
// In the model, faults of class c arrive as a Poisson process at λ_c per year, and each causes an
// independent outage d_c. The sum S of a year's outages is then a compound Poisson variable (Klugman,
// Panjer and Willmot, Loss Models, chapter 9). The downtime D counts overlapping outages once, and is
// almost the same unless S is a large part of the year:
//
//	E[S]   = Σ λ_c · E[d_c]
//	Var[S] = Σ λ_c · E[d_c²]
//	E[D]   = year · (1 - exp(-E[S] / year))
//	P(no outage in a year) = exp(-Σ λ_c · P(d_c > 0))
//	A      = 1 - E[D] / year
//	nines  = -log₁₀(1 - A)
//
// The same fault may end in a failover one time and last until its repair another. An outage that
// lasted until its fault was healed is censored: it could have been either. The SLO is therefore judged by a
// range, from the best to the worst case that the episodes allow; see [Fit]. Systems are compared by an
// [Estimate], whose interval covers only the kinds of outage that were seen. Package cmd/internal/calibrate
// validates both against synthetic systems with known downtime.
//
// If a fault leaves no quorum by the system's rule, its outage lasts until the repair even in the best case.
// Overlapping crashes that lose the quorum are a separate class: see [Overlap] and docs/projection.md.
// All times are in seconds, and a year has 365 days.
//
// The interval of the expected downtime comes from a Bayesian bootstrap of each class's injections, at the middle fault
// rates. To allow for a small sample, each bound adds one injection at its end of the 95% prediction interval, or at
// the most extreme outage if that is further out. Each outage may be off by one probe period.
//
// The interval of a difference between two systems assumes that an outage which only one system had may have spared the
// other by chance. So one rare outage decides nothing, and a difference in one class takes at least four injections on
// each side. With three or more systems, sorted by downtime, every range of them that includes the two must also have a
// pair that differs after adjusting for all its pairs. Equal systems therefore tie with 95% confidence.
//
// The worst case still uses the injections that the estimate leaves out: they replace the valid injections with the
// least downtime, if their own downtime is longer. The exception is an injection during another fault, which is ignored
// if its outage ended. A valid trial whose service never came back counts in full.
//
// This command tests the model:
//
//	NINES_SEEDS=many go test -v -run TrueDowntime ./cmd/internal/calibrate
//
// A fault that the rates do not list counts as an equivalent one that they list. The order of simultaneous faults does
// not matter, nor does an added mark, and a one-of counts as the fault that it picked. The built-in rates use host-down
// for the crash of a node if it was measured, and otherwise kill or crash. Without the directories of the trials, an
// outage counts only if both reads and writes failed.
//
// If the records contradict the quorum, faults outside a class with node_down count as they were recorded, because a
// system may shrink its membership. If the quorum is unknown, only a fault that stopped a whole cluster or shard is
// known to have left none. A node in no shard, such as a router, has its own classes, measured by faults such as crash(n7).
//
// A class with fewer than three injections adds its best and worst case to the interval. If an outage lasted until its
// fault was healed, and neither the quorum nor a longer fault shows how it ends, the interval runs up to the whole
// repair time. It has no upper end if the service missed the SLO before any fault.
//
// If a class was measured for only one of two systems, it adds to that system's downtime, and the other cannot be
// reported as better. A class that was measured with different faults is compared by its best and worst case. Virtual
// time is not compared with real time.
//
// The worst case makes these further assumptions:
//
//   - An outage that was longer than the repair time counts in full.
//   - An outage that had not ended takes a second repair.
//   - If the service was down intermittently, the pattern continues while the fault lasts.
//   - If the service was not observed for a while, it was down for that time.
//
// The estimate leaves out trials that did not pass the consistency check, injections whose downtime a failed validity
// check could have changed, and injections that began during another fault or before the system had recovered. In the
// JSON, estimate_s is null if there is no downtime, or if gaps in the measurements could add more than 25% to it.
//
// This package is an implementation detail of nines.
package project

// Year is the length of a year in seconds.
const Year = 365 * 24 * 3600.0

// Level is the confidence level of every interval in this package.
const Level = 0.95
