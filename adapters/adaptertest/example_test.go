package adaptertest_test

import (
	"regexp"
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/system"
	"nines/docs/example/mirror"
)

// This runs the suite on an example adapter. In a test file, you need only the call of Run.
func ExampleRun() {
	conformance := func(t *testing.T) {
		adaptertest.Run(t, adaptertest.Of(t, system.System{Name: "mirror", Open: mirror.Open, Nodes: 2}))
	}
	testing.Main(regexp.MatchString, []testing.InternalTest{{Name: "TestConformance", F: conformance}}, nil, nil)
}
