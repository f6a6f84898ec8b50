package workloads

import (
	"time"

	"nines/bench"
)

// The values of Entry.Verifies, which describe what the checks of each workload verify. Every workload
// is also checked for acknowledged writes that are missing at the end.
const (
	verifiesRegisters = "every key is a linearizable register (an exact check of every operation)"
	verifiesBank      = "every read of all accounts sees the same total, no account is overdrawn, and no money is lost"
	verifiesTransfer  = "no account is overdrawn, and the final total equals the initial total"
	verifiesLists     = "strict serializability (an exact check, because lists reveal the order of appends, as in Elle)"
	verifiesList      = "every key is a linearizable list (an exact check, because lists reveal the order of appends)"
	verifiesQueues    = "every key is a linearizable FIFO queue (an exact check): no element is invented or dequeued twice, and a queue appears empty " +
		"only if it could have been"
	verifiesLocks    = "every lock is a linearizable register (an exact check), no two clients hold a lock at once by the load generator's clock, and fencing tokens increase"
	verifiesRanges   = "scans, reads and inserts are linearizable across all keys (an exact check, because each key is written once), and every key is a linearizable register"
	verifiesMessages = "every confirmed message is delivered, and no rejected or invented one. Duplicated and reordered messages are counted"
	verifiesWatches  = "every key is a linearizable register, and each watcher's events are ordered, unique, complete and really written, as far as the system guarantees that"
	verifiesElection = "the server accepts no guarded write from a deposed holder. The time in which two contenders believe that they hold the lock is measured"
	verifiesCounters = "every key is a linearizable counter (an exact check, because every increment is 1)"
)

// Catalog returns every workload that [New] knows.
func Catalog() []Entry {
	const zipf = ScrambledZipfian
	return []Entry{
		{
			Name: "ycsb-a", About: "Update heavy: 50% reads, 50% writes. From YCSB (Cooper et al., SoCC 2010)",
			Object: bench.Registers, Verifies: verifiesRegisters, Keys: 1000, Reads: 0.5, Distribution: zipf,
		},
		{
			Name: "ycsb-b", About: "Read mostly: 95% reads, 5% writes",
			Object: bench.Registers, Verifies: verifiesRegisters, Keys: 1000, Reads: 0.95, Distribution: zipf,
		},
		{
			Name: "ycsb-c", About: "Read only",
			Object: bench.Registers, Verifies: verifiesRegisters, Keys: 1000, Reads: 1, Distribution: zipf,
		},
		{
			Name: "ycsb-d", About: "Read latest: 95% reads, mostly of recent keys, and 5% inserts",
			Object: bench.Registers, Verifies: verifiesRegisters, Keys: 1000, Reads: 0.95, Distribution: Latest,
			source: func(s *source) bench.Source { return &insertSource{s} },
		},
		{
			Name: "ycsb-e", About: "Short ranges: 95% scans, 5% inserts. A scan returns 1 to `scan_length` keys in order. Sharded systems do not support it",
			Object: bench.Ranges, Verifies: verifiesRanges, Keys: 1000, Reads: 0.95, Distribution: zipf, ScanLength: 100,
			source: func(s *source) bench.Source { return &scanSource{insertSource{s}} },
		},
		{
			Name: "ycsb-f", About: "Read-modify-write: 50% reads, 50% reads followed by a compare-and-swap. The same user swaps the value that it read",
			Object: bench.Registers, Verifies: verifiesRegisters, Keys: 1000, Reads: 0.5, Distribution: zipf, swaps: true,
			source: func(s *source) bench.Source { return &rmwSource{source: s} },
		},
		{
			Name: "register", About: "A single key: 50% reads, 50% writes. `cas` sets the fraction of writes that are compare-and-swap",
			Object: bench.Registers, Verifies: verifiesRegisters, Keys: 1, Reads: 0.5, CAS: true, Distribution: zipf,
			source: newCASSource,
		},
		{
			Name: "counter", About: "A few counters: 50% reads, 50% fetch-and-increment",
			Object: bench.Counters, Verifies: verifiesCounters, Keys: 10, Reads: 0.5, Distribution: zipf,
			source: func(s *source) bench.Source { return &counterSource{s} },
		},
		{
			Name: "list", About: "A few lists: 50% reads of a whole list, 50% appends",
			Object: bench.Lists, Verifies: verifiesList, source: newAppendSource,
			Keys: 10, Reads: 0.5, Distribution: zipf, Span: 1, Micros: 1, MaxWrites: 32,
		},
		{
			Name: "queue", About: "A few FIFO queues: 50% dequeues, 50% enqueues",
			Object: bench.Queues, Verifies: verifiesQueues, Keys: 10, Reads: 0.5, Distribution: zipf,
			source: func(s *source) bench.Source { return &queueSource{s} },
		},
		{
			Name: "messages", About: "Numbered messages through one queue or stream of a broker. Publishers wait for each confirmation, and one consumer per node receives and acknowledges the messages",
			Object: bench.Messages, Verifies: verifiesMessages, Keys: 1, Distribution: Uniform,
		},
		{
			Name: "leader-election", About: "Three contenders compete for one lock, with the server's leases. The load is the holder's guarded writes, so write downtime is the time without a working holder",
			Object: bench.Election, Primitive: bench.LeasePrimitive, Verifies: verifiesElection, Keys: 1, Distribution: Uniform, Lease: 10 * time.Second,
		},
		{
			Name: "watchers", About: "Writes to a few keys, and one watcher on each node that receives the changes. A watcher resumes after an error",
			Object: bench.Watches, Primitive: bench.WatchPrimitive, Verifies: verifiesWatches, Keys: 10, Distribution: Uniform,
		},
		{
			Name: "lock", About: "A few locks with leases and fencing tokens. Locks are acquired and released by compare-and-swap, and 20% of operations are reads",
			Object: bench.Locks, Verifies: verifiesLocks, Keys: 10, Reads: 0.2, Distribution: zipf, Lease: 500 * time.Millisecond, swaps: true,
			source: func(s *source) bench.Source { return &lockSource{source: s} },
		},
		{
			Name: "bank",
			About: "Transactions: transfers between a few accounts. Each transfer touches `span` accounts. 20% of transactions read all accounts, " +
				"whose total must never change",

			Object: bench.Accounts, Verifies: verifiesBank, source: newTransferSource,
			Reads: 0.2, Distribution: Uniform, Accounts: 10, Initial: 1000, Span: 2, ReadsAll: true, maxAmount: 5,
		},
		{
			Name:  "transfer-skewed",
			About: "Transactions: transfers between many accounts, some of them hot. Each transaction touches `span` accounts, and 20% only read",

			Object: bench.Accounts, Verifies: verifiesTransfer, source: newTransferSource,
			Reads: 0.2, Distribution: zipf, Accounts: 1000, Initial: 1000, Span: 2, maxAmount: 5,
		},
		{
			Name:  "ycsb-t",
			About: "Transactions: the closed economy of YCSB+T. 90% read `span` accounts, and 10% transfer 1 unit between as many (Dey et al., ICDEW 2014)",

			Object: bench.Accounts, Verifies: verifiesTransfer, source: newTransferSource,
			Reads: 0.9, Distribution: zipf, Accounts: 10_000, Initial: 1000, Span: 2, maxAmount: 1,
		},
		{
			Name:  "append",
			About: "Transactions: Elle's list-append. Each has 1 to `micros` appends and reads, which reveal isolation anomalies (Kingsbury and Alvaro, VLDB 2020)",

			Object: bench.Lists, Verifies: verifiesLists, source: newAppendSource,
			Keys: 10, Reads: 0.5, Distribution: zipf, Span: 8, Micros: 8, MaxWrites: 32,
		},
	}
}

func newCASSource(s *source) bench.Source {
	if s.w.seen == nil {
		return s
	}
	return &casSource{s}
}

func newTransferSource(s *source) bench.Source { return &transferSource{source: s} }
func newAppendSource(s *source) bench.Source   { return &appendSource{source: s} }
