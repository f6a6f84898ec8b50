name: coordinator-crash
description: In-doubt transactions in sharded MongoDB. The primary that coordinates a transfer crashes between the votes and the decision, and stays down for 20 s. Its successor finishes the commit. Takes about a minute.
systems: [mongodb-sharded]
duration: 45s
warmup: 5s
load: {rate: 5, deadline: 2s}
workload: {name: bank, accounts: 100, reads: 2%}
probes: {rate: 5}
faults:
  - {at: 4s, for: 20s, fault: "at(voted, crash(coordinator))"}
