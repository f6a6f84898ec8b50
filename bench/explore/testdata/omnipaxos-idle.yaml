# A follower must catch up although its first acknowledgement in a ballot and the last entries were lost.
systems: [omnipaxos]
nodes: 3
seed: 127
duration: 9.3s
probes: {rate: 1}
load: {rate: 26, abandon: 2.5s}
warmup: 0s
settle: 1m0s
time: virtual
workload: {name: register, keys: 30, cas: 50%}
faults:
  - {at: 3.423s, for: 400ms, fault: "delay(rest -> leader, 500ms ± 380ms)"}
  - {at: 3.485s, for: 2.1s, fault: "delay(all, 1.2s ± 890ms)"}
  - {at: 3.995s, for: 140ms, fault: "delay(leader, 50ms ± 40ms)"}
  - {at: 5.257s, for: 2.5s, fault: "loss(all, 28%)"}
