package kube

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	strictjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"nines/internal/text"
)

// This file applies the user's overlay to the pods that nines defines: the pod of nines k8s
// job, and the servers, load agents and guards of a trial.

// OverlayFileVar is the environment variable that names the default overlay file.
const OverlayFileVar = "NINES_POD_OVERLAY"

// An Overlay is a partial pod template, with the fields metadata and spec. The nil Overlay changes
// nothing.
type Overlay map[string]any

type object = map[string]any

// everyContainer is the name of an entry that applies to all containers.
const everyContainer = "*"

var containerLists = []string{"initContainers", "containers"}

// reservedLabels are the labels by which nines selects its own pods.
var reservedLabels = []string{"name", "instance", "part-of", "component", "managed-by"}

// containerNames are the containers of all pods that nines defines.
var containerNames = []string{"nines", "results", "server", "tools", "load", "guard"}

// ReadOverlay reads an overlay file. It returns nil if the path is empty.
func ReadOverlay(path string) (Overlay, error) {
	if path == "" {
		return nil, nil
	}
	data, err := text.ReadFile(path, text.MostYAML)
	if err != nil {
		return nil, err
	}
	o, err := parseOverlay(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return o, nil
}

// parseOverlay parses an overlay in YAML, and rejects fields that a pod template does not have.
func parseOverlay(data []byte) (o Overlay, err error) {
	if data, err = yaml.YAMLToJSONStrict(data); err != nil {
		return nil, err
	}
	var typed corev1.PodTemplateSpec
	unknown, err := strictjson.UnmarshalStrict(data, &typed)
	if err = errors.Join(append(unknown, err)...); err != nil {
		return nil, fmt.Errorf("%w: want a pod template, such as spec: {tolerations: […]}", err)
	}
	for _, name := range reservedLabels {
		if _, set := typed.Labels["app.kubernetes.io/"+name]; set {
			return nil, fmt.Errorf("nines selects its pods by the label app.kubernetes.io/%s: remove it", name)
		}
	}
	for _, c := range slices.Concat(typed.Spec.InitContainers, typed.Spec.Containers) {
		if c.Name == "" || c.Name != everyContainer && c.Image == "" && !slices.Contains(containerNames, c.Name) {
			return nil, fmt.Errorf("container %q: want the name %q for all containers, one of %s, or a new name and an image", c.Name, everyContainer, strings.Join(containerNames, ", "))
		}
	}
	return o, strictjson.UnmarshalCaseSensitivePreserveInts(data, &o)
}

// Apply returns a copy of a pod or a pod template with the overlay merged in. Mappings are merged,
// and null removes a field. In a list of mappings, an entry is merged into the entry of the same name,
// or else appended. Other values are replaced.
func (o Overlay) Apply(pod map[string]any) (map[string]any, error) {
	var out object
	data, err := json.Marshal(pod) // yields a copy that has only the types of JSON
	if err == nil {
		err = strictjson.UnmarshalCaseSensitivePreserveInts(data, &out)
	}
	if err != nil || o == nil {
		return out, err
	}
	patch := runtime.DeepCopyJSON(o)
	maps.DeleteFunc(patch, func(_ string, v any) bool { return v == nil })
	spec, _ := patch["spec"].(object)
	var entries []object
	for _, list := range containerLists {
		var added []any
		given, _ := spec[list].([]any)
		for _, item := range given {
			if c, _ := item.(object); c["name"] == everyContainer {
				entries = slices.Insert(entries, 0, c) // apply it first, so that an entry that names the container overrides it
			} else if name, _ := c["name"].(string); slices.Contains(containerNames, name) {
				entries = append(entries, c)
			} else {
				added = append(added, c)
			}
		}
		if delete(spec, list); added != nil {
			spec[list] = added
		}
	}
	merge(out, patch)
	spec, _ = out["spec"].(object)
	for _, list := range containerLists {
		containers, _ := spec[list].([]any)
		for _, c := range containers {
			mergeContainer(c.(object), entries)
		}
	}
	return out, nil
}

// mergeContainer merges the entries that select a container into it.
func mergeContainer(c object, entries []object) {
	name := c["name"]
	for _, entry := range entries {
		if entry["name"] == everyContainer || entry["name"] == name {
			merge(c, runtime.DeepCopyJSON(entry))
		}
	}
	c["name"] = name
}

// merge merges a patch into a value, which it may modify, and returns the result.
func merge(value, patch any) any {
	switch patch := patch.(type) {
	case object:
		into, ok := value.(object)
		if !ok {
			into = object{}
		}
		for key, v := range patch {
			if v == nil {
				delete(into, key)
			} else {
				into[key] = merge(into[key], v)
			}
		}
		return into
	case []any:
		into, _ := value.([]any)
		for _, item := range patch {
			entry, ok := item.(object)
			if !ok {
				return patch
			}
			at := slices.IndexFunc(into, func(v any) bool {
				old, _ := v.(object)
				return entry["name"] != nil && old["name"] == entry["name"] && old["mountPath"] == entry["mountPath"] // a volume may be mounted twice
			})
			if at < 0 {
				at, into = len(into), append(into, nil)
			}
			into[at] = merge(into[at], entry)
		}
		return into
	}
	return patch
}
