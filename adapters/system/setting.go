package system

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/internal/suggest"
)

// CheckSettingNames returns an error if a setting is not among the known ones of the named system.
func CheckSettingNames(settings map[string]string, system string, known []string) error {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		switch {
		case len(known) == 0:
			return fmt.Errorf("setting %q: %s has no settings", name, system)
		case !slices.Contains(known, name):
			return suggest.Unknown("setting", name, known)
		}
	}
	return nil
}

// ParseSetting parses the named setting and stores its value through the given pointer.
func ParseSetting[T any](settings map[string]string, name string, into *T, parse func(string) (T, error)) error {
	v, err := parse(settings[name])
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	*into = v
	return nil
}

// ParseOptionalSetting parses a setting unless it is empty. A setting whose default is empty keeps trials comparable with
// those that were recorded before it existed.
func ParseOptionalSetting[T any](s map[string]string, name string, into *T, parse func(string) (T, error)) error {
	if s[name] == "" {
		return nil
	}
	return ParseSetting(s, name, into, parse)
}

// ParseBool reads true or false, in the spellings of YAML.
func ParseBool(s string) (bool, error) {
	switch strings.ToLower(s) {
	case "true", "on", "yes":
		return true, nil
	case "false", "off", "no":
		return false, nil
	}
	return false, fmt.Errorf("%q: want true or false", s)
}

// ParseCount reads a number that is not negative.
func ParseCount(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%q: want a whole number, 0 or more", text)
	}
	return n, nil
}
