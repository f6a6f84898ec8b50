package k8s

import (
	"context"
	"fmt"

	"nines/bench/run/assembly"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/scorecard"
	"nines/internal/redact"
)

// notInSlices has the flags that cannot work in a pod that does a slice, with the reason.
var notInSlices = map[string]string{
	"slice":    "each pod gets its own from --slices",
	"out":      "pass it to nines k8s merge",
	"junit":    "pass it to nines k8s merge",
	"baseline": "pass it to nines k8s merge, with its thresholds",
	"dry-run":  "the pods would record nothing",
}

// checkSliceTrials rejects trials that need more than their own unprivileged pod. The pods therefore get no Role and claim no Job.
func checkSliceTrials(trials []assembly.Trial) error {
	for _, p := range trials {
		h := assembly.HostFor(p)
		if h.Boxed {
			return exit.BadInput(fmt.Errorf("%s is a real server, which needs namespaces that the pods of a Job cannot create: "+
				"run its slices in a CI matrix, as in docs/guides/fail-a-ci-build.md", p.System.Label))
		}
		if h.Shared || h.Listed || assembly.KubernetesUseOf(p) != assembly.NoKubernetes {
			return exit.BadInput(fmt.Errorf("%s uses more than the pod of its slice, on host %s or through commands: name only in-process systems", p.System.Label, h.Name))
		}
	}
	return nil
}

func planScorecardJob(ctx context.Context, c scorecard.Command, outside assembly.Outside, job *job) error {
	c.Secrets, c.Outside, c.Slice = redact.FromContext(ctx), outside, job.FirstSlice()
	trials, err := exit.InterruptibleValue(ctx, c.Validate)
	if err != nil {
		return err
	}
	job.Files = referencedFiles(c.Systems, c.Set)
	return checkSliceTrials(trials)
}

func planSearchJob(ctx context.Context, c explore.Command, outside assembly.Outside, job *job) error {
	c.Slice = job.FirstSlice()
	trials, err := c.Validate(ctx, discard(), outside)
	if err != nil {
		return err
	}
	job.Files = referencedFiles(c.Systems, c.Set)
	return checkSliceTrials(trials)
}
