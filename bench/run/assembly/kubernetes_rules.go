package assembly

import (
	"slices"
	"strconv"

	"nines/adapters/host/kube"
	"nines/adapters/host/kubernetes"
	"nines/bench/run/registry"
	"nines/chaos"
)

// KubernetesRules returns the permissions that trials need in their namespace. It does not cover the
// user's own commands, and contacts no cluster.
func KubernetesRules(trials ...Trial) []kube.Rule {
	var rules []kube.Rule
	for _, p := range trials {
		if KubernetesUseOf(p) == InPods {
			rules = slices.Concat(rules, podRules(p), replacementRules(p))
		}
	}
	return kube.MergeRules(rules)
}

func allow(group, resource string, verbs ...string) kube.Rule {
	return kube.Rule{Group: group, Resource: resource, Verbs: verbs}
}

func optional(r kube.Rule) kube.Rule {
	r.Optional = true
	return r
}

// podRules returns the permissions that a trial needs, except those for replacing pods.
func podRules(p Trial) []kube.Rule {
	if SelectsPods(p) {
		return []kube.Rule{allow("", "pods", "list", "watch")}
	}
	var needs chaos.Caps
	for _, f := range p.Faults() {
		needs |= f.Needs()
	}
	existing := registry.Lodged(p.System.Settings)
	privileged, _ := strconv.ParseBool(p.System.Settings["privileged"]) // Spec.Pods reports an invalid value
	rules := []kube.Rule{allow("batch", "jobs", "create", "patch", "delete"), allow("", "pods", "list", "watch"), optional(allow("", "events", "list"))}
	if !existing {
		rules = append(rules, allow("", "services", "create"), allow("apps", "statefulsets", "create"))
	}
	if !existing && !privileged { // a privileged pod gets its credentials from its agent
		rules = append(rules, allow("", "secrets", "create"))
	}
	if privileged || p.Scenario.Load.Agents > 0 || needs&execCaps() != 0 {
		exec := allow("", "pods/exec", "get", "create")
		exec.Optional = existing && p.Scenario.Load.Agents == 0 // without exec, these faults are reported as not applicable
		rules = append(rules, exec)
	}
	if privileged {
		return append(rules, allow("", "pods", "create"))
	}
	if needs&(chaos.CanLink|chaos.CanLead) != 0 {
		rules = append(rules, optional(allow("chaos-mesh.org", "networkchaos", "create", "list", "delete")))
	}
	if needs&chaos.CanDisk != 0 && !existing {
		rules = append(rules, optional(allow("chaos-mesh.org", "iochaos", "create", "list", "delete")))
	}
	return rules
}

// replacementRules returns the permissions for the faults that replace pods.
func replacementRules(p Trial) (rules []kube.Rule) {
	budgets := allow("policy", "poddisruptionbudgets", "list")
	budgets.Optional = p.System.Settings["selector"] == "" || p.System.Settings["ignore-budget"] == kubernetes.AllBudgets
	for _, f := range p.Faults() {
		for _, how := range chaos.ReplacementsOf(f) {
			switch {
			case how == chaos.Deleted || how == chaos.ForceDeleted:
				rules = append(rules, budgets, allow("", "pods", "delete"))
			case how == chaos.Evicted:
				rules = append(rules, budgets, allow("", "pods/eviction", "create"))
			case SelectsPods(p): // pods behind endpoints support no other replacement fault
			case how == chaos.Drained:
				rules = append(rules, budgets, allow("", "pods", "create", "delete"), allow("", "pods/eviction", "create"))
			case how == chaos.RolledBy:
				rules = append(rules, allow("apps", "statefulsets", "patch"))
			}
		}
	}
	return rules
}
