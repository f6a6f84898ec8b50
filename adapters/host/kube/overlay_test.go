package kube

import (
	"reflect"
	"testing"

	"sigs.k8s.io/yaml"

	"nines/testbed/support/golden"
)

func decode(t testing.TB, text string) (o object) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &o); err != nil {
		t.Fatal(err)
	}
	return o
}

const pod = `
metadata: {labels: {a: b}}
spec:
  securityContext: {runAsUser: 1000, runAsNonRoot: true}
  initContainers: [{name: results}]
  containers: [{name: nines, args: [a], env: [{name: A, value: a}], resources: {requests: {cpu: 1}}}]
  volumes: [{name: results, emptyDir: {}}, {name: tmp, emptyDir: {}}]
`

func TestApply(t *testing.T) {
	o, err := parseOverlay([]byte(`
metadata: {labels: {team: db}}
spec:
  securityContext: {runAsUser: 1000680000, runAsNonRoot: null}
  tolerations: [{key: db, operator: Exists}]
  initContainers: [{name: proxy, image: proxy}]
  containers:
  - {name: nines, args: [b], env: [{name: B, value: b}], resources: {limits: {memory: 2Gi}}}
  - {name: "*", resources: {limits: {memory: 1Gi}}}
  - {name: server, image: mine}
  volumes: [{name: results, emptyDir: null, persistentVolumeClaim: {claimName: c}}]
`))
	if err != nil {
		t.Fatal(err)
	}
	want, _ := Overlay(nil).Apply(decode(t, `
metadata: {labels: {a: b, team: db}}
spec:
  securityContext: {runAsUser: 1000680000}
  tolerations: [{key: db, operator: Exists}]
  initContainers:
  - {name: results, resources: {limits: {memory: 1Gi}}}
  - {name: proxy, image: proxy, resources: {limits: {memory: 1Gi}}}
  containers: [{name: nines, args: [b], env: [{name: A, value: a}, {name: B, value: b}], resources: {requests: {cpu: 1}, limits: {memory: 2Gi}}}]
  volumes: [{name: results, persistentVolumeClaim: {claimName: c}}, {name: tmp, emptyDir: {}}]
`))
	original := decode(t, pod)
	for range 2 { // Apply changes neither the overlay nor the pod
		if got, err := o.Apply(original); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, %v\nwant %v", got, err, want)
		}
	}
}

func TestParseErrors(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{
		"tolerations: []",
		"spec: {toleration: []}",
		"spec: {tolerations: 3}",
		"spec: {containers: [{}]}",
		"spec: {containers: [{name: nine}]}",
		"metadata: {labels: {app.kubernetes.io/part-of: shop}}",
	} {
		_, err := parseOverlay([]byte(text))
		messages.Error(t, text, err)
	}
}

// An overlay that parses can be applied.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{pod, "", "spec: null", "spec: {containers: null}", "spec: {containers: [null]}", "spec: {volumes: [null]}"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if o, err := parseOverlay([]byte(text)); err == nil {
			if _, err := o.Apply(decode(t, pod)); err != nil {
				t.Error(err)
			}
		}
	})
}
