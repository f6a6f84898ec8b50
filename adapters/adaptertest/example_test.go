package adaptertest_test

import (
	"regexp"
	"testing"

	"nines/adapters/adaptertest"
	"nines/docs/example/mirror"
)

// This runs the suite on an example adapter. In a test file, you need only the call of Run.
func ExampleRun() {
	conformance := func(t *testing.T) {
		adaptertest.Run(t, adaptertest.System{Open: mirror.Open, Nodes: 2, Txns: true})
	}
	testing.Main(regexp.MatchString, []testing.InternalTest{{Name: "TestConformance", F: conformance}}, nil, nil)
}
