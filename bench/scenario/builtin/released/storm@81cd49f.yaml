name: storm
description: The scenario storm as release 81cd49f defined it.
systems: [etcdraft, hashiraft]
nodes: 5
duration: 1183s
load: {arrivals: poisson, rate: 100}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 10}
settle: 30s
faults:
  - at: 2s
    every: 36s
    for: 30s
    fault: "each-of(kill(leader), kill(minority), restart(rolling, 1s), crash-loop(follower, 2s),
      isolate(leader), partition(majority | minority), one-way(leader -> rest), bridge(follower), ring(),
      quorum-loss(follower), constrained(follower, 500ms), chained(follower),
      delay(all, 50ms ± 20ms), loss(all, 20%), duplicate(all, 30%), reorder(all, 30%, 20ms),
      rate(leader -> rest, 20kB/s), flaky(follower, 1s ± 500ms), swizzle(all, 1s), reset(all, 2s),
      slow-sync(leader, 50ms), io-error(follower), disk-full(follower, 64KiB), torn-write(leader),
      skew(follower, 2s), strobe(follower, 2s, 300ms), drift(leader, -20%),
      transfer-leader(follower), remove(lagging), replace(follower), add(1),
      kill(random(2)) + slow-sync(rest, 10ms))"
  - {at: 1152s, for: 30s, fault: "kill(any) for 8s, isolate(leader), one-of(kill(leader), loss(all, 10%))"}
