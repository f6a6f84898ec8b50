package runner

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"

	"nines/adapters/host/kube"
	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/cmd/internal/trialproc"
	"nines/results"
)

// A KubeSelection is the kubeconfig, context and namespace that the user named. Each may be empty.
type KubeSelection struct{ Kubeconfig, Context, Namespace string }

// pin resolves the cluster of the runs, once. It returns nil if they use none. A target that is
// returned with an error must be closed too.
func (k KubeSelection) pin(ctx context.Context, t console.Terminal, runs []Pending) (*kubetarget.Target, error) {
	use, resumed := assembly.NoKubernetes, []*results.Run(nil)
	for _, r := range runs {
		uses := assembly.KubernetesUseOf(r.Trials...)
		if uses == assembly.AnyCommand && k == (KubeSelection{}) && recordedTarget(r.resumed) == nil {
			continue
		}
		if use = max(use, uses); uses != assembly.NoKubernetes && r.resumed != nil {
			resumed = append(resumed, r.resumed)
		}
	}
	if use == assembly.NoKubernetes {
		return nil, nil
	}
	config, err := k.load(use, resumed)
	if config == nil {
		return nil, err
	}
	var keyboard io.Reader
	if t.Interactive() {
		keyboard = t.In
	}
	target, err := kubetarget.Pin(config, keyboard, console.Styled(t.Err))
	if err != nil {
		return nil, exit.BadInput(err)
	}
	for _, run := range resumed {
		if recordedTarget(run) == nil {
			return target, unknownTarget(run)
		}
		if err := target.Expect(recordedTarget(run)); err != nil {
			return target, exit.BadInput(fmt.Errorf("cannot resume %s: %w", run.Dir(), err))
		}
	}
	// A run("…") command may name another cluster, so contact this one only if the nodes are pods.
	if use == assembly.InPods {
		if err := target.Verify(ctx, 0); err != nil {
			return target, exit.BadInput(err)
		}
	}
	return target, nil
}

// load reads the kubeconfig. It returns nil, nil if there is no usable kubeconfig and only run("…")
// commands might need one, because they can supply their own.
func (k KubeSelection) load(use assembly.KubernetesUse, resumed []*results.Run) (config *kube.Config, err error) {
	flags := kube.Selection{File: k.Kubeconfig, Context: k.Context, Namespace: k.Namespace}
	if len(resumed) > 0 && recordedTarget(resumed[0]) != nil {
		was := recordedTarget(resumed[0])
		if config, err = kubetarget.Reload(was, flags, os.Getenv); err != nil {
			return nil, exit.BadInput(fmt.Errorf("cannot resume %s, which began in %s: %w", resumed[0].Dir(), was, err))
		}
		return config, nil
	}
	flags.Context = cmp.Or(flags.Context, os.Getenv(kubetarget.ContextVar))
	flags.Namespace = cmp.Or(flags.Namespace, os.Getenv(kubetarget.NamespaceVar))
	config, err = kube.LoadConfig(flags, os.Getenv)
	switch {
	case err == nil:
		return config, nil
	case use != assembly.InPods && flags == (kube.Selection{}):
		return nil, nil
	case len(resumed) > 0:
		return nil, unknownTarget(resumed[0])
	}
	return nil, exit.BadInput(err)
}

func recordedTarget(run *results.Run) *results.KubernetesTarget {
	if run == nil {
		return nil
	}
	return run.Manifest().Kubernetes
}

func unknownTarget(run *results.Run) error {
	m := run.Manifest()
	return exit.BadInput(fmt.Errorf("cannot resume %s: it does not record its Kubernetes cluster, so its faults could hit another one; "+
		"start again with --context and --namespace added to: %s", run.Dir(), m.CommandLine()))
}

// pointAtCluster points a trial at the run's cluster, after checking that it is still the same cluster.
func pointAtCluster(ctx context.Context, c *trialproc.Child, target *kubetarget.Target, p assembly.Trial, show *console.Display) (err error) {
	use := assembly.KubernetesUseOf(p)
	if target == nil || use == assembly.NoKubernetes {
		return nil
	}
	if w := show.PromptWriter(); w != nil {
		target.ShowPrompts(w)
	}
	if c.Env, err = target.Env(); err == nil && use == assembly.InPods {
		err = target.Verify(ctx, assembly.Usual.Duration(p))
	}
	if err == nil && assembly.SelectsPods(p) { // an earlier trial may have left the workload incomplete
		_, err = selectedPods(ctx, target, p)
	}
	switch {
	case ctx.Err() != nil:
		return exit.ErrInterrupted
	case err != nil:
		return exit.BadInput(err)
	}
	c.Cluster = target.Pinned()
	return nil
}
