name: coordinator-crash
description: In-doubt transactions in sharded MongoDB. The primary that coordinates a transfer crashes between the votes and the decision, and stays down for 20 s. Its successor finishes the commit. Takes about 2 minutes.
systems: [mongodb-sharded]
duration: 70s
warmup: 5s
load: {rate: 6, deadline: 2s}
workload: {name: bank, accounts: 100, reads: 2%}
probes: {rate: 5}
faults:
  - {at: 10s, for: 20s, fault: "at(voted, crash(coordinator))"}
