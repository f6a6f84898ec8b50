# Operations per second at which p99 is within 100ms. Put this under load, with a rate such as 60% of knee.
knee: {etcdraft: 3340, hashiraft: 2830, paxos: 3370}
