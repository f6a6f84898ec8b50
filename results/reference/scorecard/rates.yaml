# Default fault rates for nines project. They come from the literature on large clusters and
# may differ a lot from yours. Where a per-node rate had to be derived, "assumption" says how.
# Copy this file, enter your own rates, and pass it to nines project --rates.
#
#   per_year     faults per year in the cluster: a number; "2 a month"; {low, mid, high}; or an
#                observation such as "3 crashes in 2 years", which gets an exact 95% confidence interval
#   per_node     the same per node. A rate in node-years is per node in either field
#   faults       the injected faults that measure its cost; * matches any text. Default: the name.
#                If host-down is among them and was measured, the others are not used
#   leader,      instead of faults, by the role of the node. With n nodes at rate r each, r faults
#   follower     per year hit the leader and (n-1) r hit followers
#   node_down    true if the node cannot be part of a quorum until it is repaired
#   planned      true for scheduled maintenance, such as an upgrade
#   repair       time to repair: 5m, 2 days, {exponential: {mean: 5m}},
#                {lognormal: {median: 3m, p95: 24m}} or {empirical: [1m, 2m, 10m]}
#   source,      free text, shown in the report
#   assumption
#
# Sources:
#
#   Dean 2009          J. Dean, Designs, Lessons and Advice from Building Large Distributed
#                      Systems, keynote at LADIS 2009, slide "The Joys of Real Hardware": the
#                      typical first year of a new cluster.
#   Ford et al. 2010   Availability in Globally Distributed Storage Systems, OSDI 2010.
#   Alquraan et al.    An Analysis of Network-Partitioning Failures in Cloud Systems, OSDI
#   2018               2018: 136 failures of 25 systems.
#   Schroeder and      Disk Failures in the Real World: What Does an MTTF of 1,000,000 Hours
#   Gibson 2007        Mean to You?, FAST 2007: about 100,000 disks.
#   Kubernetes         kubernetes.io/releases/patch-releases: typically monthly.
#
# Dean gives counts per cluster without its size. These rates assume 1,800 machines, the size
# reported from his talk on the same list at Google I/O in 2008.

crash of a node:
  per_node: {low: 0.56, mid: 2, high: 5}
  leader: [host-down(leader), host-down(leader) + kill(leader), kill(leader), crash(leader)]
  follower: [host-down(follower), host-down(follower) + kill(follower), kill(follower), crash(follower)]
  node_down: true
  repair: {lognormal: {median: 3m, p95: 24m}}
  source: "Dean 2009: ~1000 individual machine failures in a cluster's first year, here of 1,800 machines: 0.56 a machine"
  assumption: "Only the low rate follows from the source. Mid and high allow for process crashes and unplanned restarts. A failed machine is silent, as under host-down. If only kill or crash was measured, real servers saw their connections close, and the downtime may be much too low. Ford et al. 2010 (section 3) find that most unavailability lasts under 15 minutes; the median and p95 of the repair time put nine in ten below that."

isolated node:
  per_node: {low: 0.44, mid: 0.67, high: 0.89}
  leader: [isolate(leader), partition(leader | rest)]
  follower: [isolate(follower), partition(follower | rest)]
  node_down: true
  repair: {lognormal: {median: 2h, p95: 6h}}
  source: "Dean 2009: ~20 rack failures, in each of which 40 to 80 machines disappear for 1 to 6 hours: 20 × 40, 60 and 80 of 1,800"
  assumption: "Nodes are in different racks, and a rack failure isolates its node. Alquraan et al. 2018 (abstract) show that isolating one node can bring a system down, but give no rate."

