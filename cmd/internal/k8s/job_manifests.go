package k8s

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"nines/adapters/host/kube"
)

type object = map[string]any

// gracePeriod is the number of seconds that a deleted pod has to end its faults, remove its keys and
// write its report.
const gracePeriod = 120

// Manifests returns the Job and the objects that it needs, as a YAML stream. The Job is last, so that
// the others exist when its pod starts.
func (j *job) Manifests() (string, error) {
	overlay, err := kube.ReadOverlay(j.Overlay)
	if err != nil {
		return "", fmt.Errorf("--overlay: %w", err)
	}
	paths := j.Files
	if j.Overlay != "" {
		paths = append(slices.Clone(paths), j.Overlay)
	}
	files, err := readFiles(paths)
	if err != nil {
		return "", err
	}
	template, err := overlay.Apply(j.podTemplate(files))
	if err != nil {
		return "", err
	}
	all := []object{j.object("v1", "ServiceAccount", object{})}
	if rules := j.rules(); len(rules) > 0 {
		const rbac = "rbac.authorization.k8s.io"
		all = append(all, j.object(rbac+"/v1", "Role", object{"rules": rules}), j.object(rbac+"/v1", "RoleBinding", object{
			"roleRef":  object{"apiGroup": rbac, "kind": "Role", "name": j.Name},
			"subjects": []object{{"kind": "ServiceAccount", "name": j.Name, "namespace": j.Namespace}},
		}))
	}
	if len(files) > 0 {
		fields := configMap(files)
		if j.Slices > 0 {
			fields["immutable"] = true // a pod that starts later must read the same files
		}
		all = append(all, j.object("v1", "ConfigMap", fields))
	}
	spec := object{"backoffLimit": 0, "template": template}
	if j.Slices > 0 {
		spec = j.indexedSpec(template)
	}
	all = append(all, j.object("batch/v1", "Job", object{"spec": spec}))

	var documents []string
	for _, o := range all {
		text, err := yaml.Marshal(o)
		if err != nil {
			return "", err
		}
		documents = append(documents, string(text))
	}
	return j.instructions() + strings.Join(documents, "---\n"), nil
}

// instructions returns a comment with the commands that the user needs next, and with the pods that
// the Job creates. The removal takes two commands, because kubectl deletes all its objects before it waits
// for any, and the pod needs its Role to end its faults.
func (j *job) instructions() string {
	use := `# Follow:  kubectl -n %[1]s logs -f job/%[2]s
# Results: kubectl -n %[1]s logs -f job/%[2]s -c results | base64 -d | tar xzv
`
	if j.Slices > 0 {
		use = `# Follow:  kubectl -n %[1]s get pods -l %[3]s=%[2]s --watch
# Results: nines k8s merge -n %[1]s --name %[2]s
`
	}
	text := fmt.Sprintf(use+`# Remove:  kubectl -n %[1]s delete job -l %[3]s=%[2]s --cascade=foreground && kubectl -n %[1]s delete configmap,rolebinding,role,serviceaccount -l %[3]s=%[2]s
`, j.Namespace, j.Name, jobLabel)
	if len(j.Rules) > 0 {
		text += "# Do not delete these objects all at once while the Job runs: its pod needs the Role to clean up.\n"
	}
	switch {
	case j.Privileged:
		text += "# The Job creates PRIVILEGED pods, which are not listed here (see: nines k8s manifests).\n"
	case j.CreatesObjects:
		text += "# The Job creates further objects, which are not listed here (see: nines k8s manifests).\n"
	}
	return text
}

// jobLabel is on every object of a Job, and has the Job's name.
const jobLabel = "nines/job"

func (j *job) labels() object { return object{"app.kubernetes.io/name": "nines", jobLabel: j.Name} }

func (j *job) object(apiVersion, kind string, fields object) object {
	fields["apiVersion"], fields["kind"] = apiVersion, kind
	fields["metadata"] = object{"name": j.Name, "namespace": j.Namespace, "labels": j.labels()}
	return fields
}

// rules returns the RBAC rules that the command needs, plus the rule that lets [prepare] claim a Job
// that may run only once.
func (j *job) rules() (rules []object) {
	for _, r := range j.Rules {
		rules = append(rules, object{"apiGroups": []string{r.Group}, "resources": []string{r.Resource}, "verbs": r.Verbs})
	}
	if j.Once {
		rules = append(rules, object{"apiGroups": []string{"batch"}, "resources": []string{"jobs"}, "resourceNames": []string{j.Name}, "verbs": []string{"get", "patch"}})
	}
	return rules
}

func (j *job) podTemplate(files []file) object {
	results := object{"name": "results", "mountPath": path.Join(workDir, resultsDir)}
	if j.Slices > 0 { // an overlay can give all pods the same volume
		results["subPathExpr"] = "$(" + podVar + ")"
	}
	volumes := []object{{"name": "results", "emptyDir": object{}}, {"name": "tmp", "emptyDir": object{}}}
	mounts := []object{results, {"name": "tmp", "mountPath": "/tmp"}}
	if j.Secret != "" {
		volumes = append(volumes, object{"name": "credentials", "secret": object{"secretName": j.Secret}})
		mounts = append(mounts, object{"name": "credentials", "mountPath": secretDir, "readOnly": true})
	}
	if len(files) > 0 {
		volumes = append(volumes, object{"name": "files", "configMap": object{"name": j.Name}})
	}
	for _, f := range files {
		mounts = append(mounts, object{"name": "files", "mountPath": f.mountPath, "subPath": f.key, "readOnly": true})
	}

	args := []string{"k8s", "start"}
	if j.Once {
		args = append(args, "--claim", j.Name)
	}
	if j.Slices > 0 {
		args = append(args, "--slices", strconv.Itoa(j.Slices))
	}
	args = append(args, "--")
	for _, arg := range j.Args {
		args = append(args, kube.Literal(arg))
	}
	measure := j.container(mainContainer, args, mounts)
	measure["env"] = j.env()
	measure["resources"] = object{"requests": object{"cpu": "500m", "memory": "256Mi"}}
	measure["terminationMessagePolicy"] = "FallbackToLogsOnError"
	// The kubelet sends SIGTERM to a sidecar when the main container has ended, for whatever reason.
	archive := j.container(resultsContainer, []string{"k8s", "archive"}, []object{results})
	archive["restartPolicy"] = "Always"
	archive["resources"] = object{"requests": object{"cpu": "10m", "memory": "64Mi"}}

	spec := object{
		"serviceAccountName": j.Name, "automountServiceAccountToken": len(j.rules()) > 0,
		"restartPolicy": "Never", "terminationGracePeriodSeconds": gracePeriod,
		"enableServiceLinks": false, // a Service named redis or nats would set variables that clients read
		"securityContext":    object{"runAsNonRoot": true, "seccompProfile": object{"type": "RuntimeDefault"}},
		"initContainers":     []object{archive}, "containers": []object{measure}, "volumes": volumes,
	}
	if j.Slices > 0 {
		j.adaptToSlices(spec, measure)
		archive["env"] = []object{podName()}
	}
	return object{
		"metadata": object{"labels": j.labels(), "annotations": object{
			"kubectl.kubernetes.io/default-container":        mainContainer,
			"cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
			"karpenter.sh/do-not-disrupt":                    "true",
		}},
		"spec": spec,
	}
}

func (j *job) container(name string, args []string, mounts []object) object {
	return object{
		"name": name, "image": j.Image, "args": args, "workingDir": workDir, "volumeMounts": mounts,
		"securityContext": object{"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": object{"drop": []string{"ALL"}}},
	}
}

func podName() object {
	return object{"name": podVar, "valueFrom": object{"fieldRef": object{"fieldPath": "metadata.name"}}}
}

func (j *job) env() []object {
	env := []object{
		{"name": "HOME", "value": "/tmp"},
		podName(),
	}
	if j.Overlay != "" {
		env = append(env, object{"name": kube.OverlayFileVar, "value": kube.Literal(filepath.ToSlash(j.Overlay))})
	}
	for _, name := range slices.Sorted(maps.Keys(j.SecretKeys)) {
		env = append(env, object{"name": name, "valueFrom": object{"secretKeyRef": object{"name": j.Secret, "key": j.SecretKeys[name]}}})
	}
	for _, name := range slices.Sorted(maps.Keys(j.SecretFiles)) {
		env = append(env, object{"name": name, "value": path.Join(secretDir, j.SecretFiles[name])})
	}
	if len(j.SecretKeys)+len(j.SecretFiles) > 0 || slices.ContainsFunc(j.Args, func(arg string) bool { return strings.Contains(arg, secretDir) }) {
		env = append(env, object{"name": mappedVar, "value": "true"})
	}
	return env
}
