package native

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/host"
)

// Overlay returns the resolved overrides of base with those of top applied on top of them.
func Overlay(base, top Result) (Result, error) {
	r := Result{
		Overrides: overlayMap(base.Overrides, nil),
		Settings:  overlayMap(base.Settings, top.Settings),
		Options:   overlayMap(base.Options, top.Options),
		Ignored:   slices.Compact(slices.Sorted(slices.Values(slices.Concat(base.Ignored, top.Ignored)))),
	}
	for process, over := range top.Overrides {
		under := base.Overrides[process]
		config, err := overlayConfig(under.Config, over.Config)
		if err != nil {
			return Result{}, err
		}
		r.Overrides[process] = host.Override{Args: overlayArgs(under.Args, over.Args), Env: overlayMap(under.Env, over.Env), Config: config}
	}
	return r, nil
}

func overlayMap[V any](base, top map[string]V) map[string]V {
	all := make(map[string]V)
	maps.Copy(all, base)
	maps.Copy(all, top)
	return all
}

// singleValued matches a flag with a plain value. Flags such as --setParameter=name=value are meant to be repeated.
var singleValued = regexp.MustCompile(`^(--[^=]+=)[^=]*$`)

// overlayArgs appends top to base. A flag of the form --name=value replaces an earlier one, because some servers
// refuse a repeated flag.
func overlayArgs(base, top []string) []string {
	if len(top) <= len(base) && slices.Equal(base[len(base)-len(top):], top) {
		return base
	}
	all := slices.Clone(base)
	for _, word := range top {
		flag := singleValued.FindStringSubmatch(word)
		at := slices.IndexFunc(base, func(old string) bool { return flag != nil && strings.HasPrefix(old, flag[1]) })
		if at < 0 {
			all = append(all, word)
		} else {
			all[at] = word
		}
	}
	return all
}

// overlayConfig merges two configurations in YAML or JSON by field. Other formats are concatenated, because the last
// value of an option counts.
func overlayConfig(base, top string) (string, error) {
	if base == "" {
		return top, nil
	}
	if top == "" || strings.HasSuffix("\n"+base, "\n"+top) {
		return base, nil
	}
	under, baseErr := yamlFields(base, false)
	over, topErr := yamlFields(top, false)
	if baseErr != nil || topErr != nil {
		return strings.TrimSuffix(base, "\n") + "\n" + top, nil
	}
	merge(under, over)
	return JSON(under)
}

// SameConfig reports whether two resolved configurations have the same text, or the same fields in YAML or JSON.
func SameConfig(a, b string) bool {
	x, errA := yamlFields(a, false)
	y, errB := yamlFields(b, false)
	return a == b || errA == nil && errB == nil && firstDifference(x, y)+firstDifference(y, x) == ""
}

// firstDifference returns the path of the first field of after that before does not have with the same value, or "".
func firstDifference(before, after map[string]any) string {
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if nested, ok := after[name].(map[string]any); ok {
			if inner := firstDifference(section(before, name), nested); inner != "" {
				return name + "." + inner
			}
		} else if !reflect.DeepEqual(before[name], after[name]) {
			return name
		}
	}
	return ""
}
