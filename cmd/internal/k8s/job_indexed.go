package k8s

import (
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/util/validation"

	"nines/cmd/internal/exit"
	"nines/results"
)

// This file turns a Job into an Indexed Job, in which each pod does one slice.

// retriesPerSlice is how often a slice is started again after its pod was deleted or killed.
const retriesPerSlice = 3

// FirstSlice returns the slice of the first pod. It is zero for a Job without slices.
func (j *job) FirstSlice() results.Slice {
	return results.Slice{Index: min(1, j.Slices), Count: j.Slices}
}

// checkHostNames checks that the Job's name and an index make a valid host name.
func (j *job) checkHostNames() error {
	if most := validation.DNS1123LabelMaxLength - len("-"+strconv.Itoa(j.Slices-1)); j.Slices > 0 && len(j.Name) > most {
		return fmt.Errorf("--name %q: want at most %d characters with --slices %d", j.Name, most, j.Slices)
	}
	return nil
}

// indexedSpec returns the specification of a Job that replaces lost pods, and never repeats a slice that has a result.
// No maxFailedIndexes is set, so a failed slice ends no other. Kubernetes enables all these fields from 1.29 on.
func (j *job) indexedSpec(template object) object {
	// The code for bad input is not final. The input was validated, so the cause is the node, or a SIGTERM that
	// arrived before the handler was installed: a Go process with PID 1 then exits with 2.
	final := []int{exit.Violation, exit.Internal, exit.Invalid}
	return object{
		"completionMode": "Indexed", "completions": j.Slices, "parallelism": j.Slices,
		"backoffLimitPerIndex": retriesPerSlice,
		"podReplacementPolicy": "Failed", // the only one that a failure policy allows
		"podFailurePolicy": object{"rules": []object{
			{"action": "Ignore", "onPodConditions": []object{{"type": "DisruptionTarget", "status": "True"}}},
			{"action": "FailIndex", "onExitCodes": object{"containerName": mainContainer, "operator": "In", "values": final}},
		}},
		"template": template,
	}
}

// adaptToSlices sizes the main container for a machine's share of a run, and spreads the pods over the nodes.
func (j *job) adaptToSlices(spec, main object) {
	// nines runs as many trials at once as GOMAXPROCS and the memory limit allow. A CPU limit would delay requests, so
	// GOMAXPROCS is the request instead, which the kubelet rounds up. This request still fits a node with two CPUs.
	main["resources"] = object{"requests": object{"cpu": "1500m", "memory": "2Gi"}, "limits": object{"memory": "2Gi"}}
	procs := object{"name": "GOMAXPROCS", "valueFrom": object{"resourceFieldRef": object{"resource": "requests.cpu"}}}
	main["env"] = append(j.env(), procs)
	spec["topologySpreadConstraints"] = []object{{
		"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "ScheduleAnyway",
		"labelSelector": object{"matchLabels": j.labels()},
	}}
}
