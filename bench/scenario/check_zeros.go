package scenario

import "fmt"

// checkZeros refuses a 0 that would select the field's default, because the user meant something else. A recorded
// scenario may have one.
func (d *decoder) checkZeros(s *Scenario) {
	refuse := func(path string, selectsDefault bool, remedy string) {
		if selectsDefault && d.stated(path) && d.ok(path) {
			d.failf(path, "0 is not allowed: %s", remedy)
		}
	}
	refuse("bandwidth", s.Bandwidth == 0, "remove it for an unlimited bandwidth, or inject the fault isolate to cut a node off")
	refuse("disk.bandwidth", s.Disk.Bandwidth == 0, "remove it for an unlimited bandwidth, or inject the fault stall to stop a disk")
	refuse("load.max_in_flight", s.Load.MaxInFlight == 0 && s.Load.ofKnee(), "remove it for a limit of rate × abandon, or set 1 or more")
	if w := &s.Workload; w.Distribution == hotspot {
		const remedy = "want more than 0, or distribution: uniform"
		refuse("workload.hot_keys", w.HotKeys == 0, remedy)
		refuse("workload.hot_ops", w.HotOps == 0, remedy)
	}
	for i, f := range s.Faults {
		path := fmt.Sprintf("faults[%d].", i)
		refuse(path+"every", f.Every == 0 && f.Episodes == 0, "remove it to inject the fault once, or set an interval")
		refuse(path+"episodes", f.Episodes == 0, "remove it to inject the fault once, or remove the step")
		refuse(path+"jitter", f.Jitter == 0 && f.Episodes > 0, "set 1ns for no delay, or remove it for a random delay up to rest")
	}
}
