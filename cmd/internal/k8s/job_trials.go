package k8s

import (
	"fmt"

	"nines/bench/run/assembly"
)

// addTrialsToJob gives a Job the permissions that the trials of a run need. It rejects trials that cannot
// run in an unprivileged pod.
func addTrialsToJob(j *job, trials []assembly.Trial) error {
	for _, p := range trials {
		if h := assembly.HostFor(p); h.Boxed || h.Listed {
			return fmt.Errorf("a Job cannot run %s on host %s: add --endpoints for an existing cluster, or --host kubernetes", p.Label, h.Name)
		}
		x, err := assembly.Specify(p)
		if err == nil && assembly.HostFor(p).Name == assembly.Kubernetes {
			err = addPodsToJob(j, x)
		}
		if err != nil {
			return err
		}
		j.Once = j.Once || len(p.Faults()) > 0
	}
	j.Rules = assembly.KubernetesRules(trials...)
	return nil
}

// addPodsToJob notes the objects that a trial on the Kubernetes host creates.
func addPodsToJob(j *job, x *assembly.Spec) error {
	what, err := x.Pods()
	j.CreatesObjects, j.Privileged = true, j.Privileged || what.Privileged
	return err
}
