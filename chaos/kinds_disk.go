package chaos

import "nines/bench"

const diskFullName = "disk-full"

// diskKinds are the disk faults.
var diskKinds = []kind{
	{
		Name: "slow-sync", Needs: CanDisk, Usage: []string{"slow-sync(T, 20ms)"}, Example: "slow-sync(follower, 20ms)",
		Does:    "Add latency to every fsync",
		Params:  []Param{{"20ms", "added latency", "more than 0s"}},
		measure: duration,
		inject:  injectSlowDisk(func(a amount) DiskFault { return DiskFault{SyncDelay: a.d} }),
		search: Search{
			Weight: 4, Role: RoleFsync | RoleSustained,
			Args: func(r *Draw) string { return joinArgs(r.Pick("all", r.Some()), r.Around(0.004, 0.5)) },
		},
	},
	{
		Name: bench.KindStall, Needs: CanDisk, Usage: []string{"stall(T)"}, Example: "stall(leader)",
		Does:   "Block every fsync until the fault is healed",
		inject: injectSlowDisk(func(amount) DiskFault { return DiskFault{Stall: true} }),
		search: Search{Weight: 2, Role: RoleFsync | RolePersistent, Args: (*Draw).Some},
	},
	{
		Name: "io-error", Needs: CanKill | CanDisk, Usage: []string{"io-error(T)"}, Example: "io-error(follower)",
		Does:   "Fail every disk write with an I/O error. Healing restarts a node that hit an error, as after a power loss",
		inject: injectDiskFailure(func(Target, amount) DiskFault { return DiskFault{Fail: true} }),
		class:  bench.FaultClass{Restart: bench.AfterPowerLoss},
		search: Search{Weight: 1, Role: RoleDisk, Args: (*Draw).One},
	},
	{
		Name: diskFullName, Needs: CanDisk, Usage: []string{"disk-full(T)", "disk-full(T, 64KiB)"}, Example: "disk-full(follower, 64KiB)",
		Does:    "Fail writes that need more disk space with ENOSPC. Healing frees the space, and restarts the processes that have exited, with their data",
		Params:  []Param{{"64KiB", "free space left, by default none", "at least 1B, in B, KiB, MiB or GiB"}},
		measure: freeSpace,
		inject:  injectDiskFailure(func(_ Target, a amount) DiskFault { return DiskFault{Full: true, Room: a.size} }),
		class:   bench.FaultClass{Restart: bench.AfterCrash},
		search:  Search{Weight: 1, Role: RoleDisk, Args: (*Draw).One},
	},
	{
		Name: "torn-write", Needs: CanKill | CanDisk, Usage: []string{"torn-write(T)"}, Example: "torn-write(leader)",
		Does:   "Cut the power during an fsync. Part of the write reaches the disk, truncated or corrupted",
		inject: injectDiskFailure(func(t Target, _ amount) DiskFault { return DiskFault{Tear: max(1, t.Rand.Uint64())} }),
		class:  bench.FaultClass{Restart: bench.AfterPowerLoss},
		search: Search{Weight: 2, Role: RoleDisk, Args: (*Draw).Some},
	},
	{
		Name: "corrupt", Needs: CanCorrupt, Usage: []string{"corrupt(T)", "corrupt(T, truncate)"}, Example: "corrupt(follower, truncate)",
		Does:    "Crash nodes and damage one data file on each. Healing restarts them with the damage. A server that refuses to start stays down, which is reported but is not a violation",
		Params:  []Param{{truncateWord, "the damage: one flipped bit, which is the default, or a file that is cut short", bitflipWord + " or " + truncateWord}},
		measure: damage,
		inject:  corruptNodes,
		class:   bench.FaultClass{Restart: bench.AfterCorruption},
		effect:  bench.EffectStopped,
		search: Search{
			Weight: 4, Role: RoleDisk,
			Args: func(r *Draw) string { return joinArgs(r.Node(), r.Pick("bitflip", "truncate")) },
		},
	},
}
