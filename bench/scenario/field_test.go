package scenario

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
)

func TestDeclarationsAreComplete(t *testing.T) {
	fields, err := Fields(builtinCatalog())
	if err != nil {
		t.Fatal(err)
	}
	for i := range fields {
		fields[i].Description = ""
	}
	for _, want := range []Field{
		{Path: "timing.heartbeat", Type: "duration", Default: "`100ms`"},
		{Path: "batch.max_bytes", Type: "size", Default: "`1MiB`"},
		{Path: "faults[].fault", Type: "fault", Required: true},
		{Path: "load.burst.times", Type: "number", Required: true},
	} {
		if !slices.Contains(fields, want) {
			t.Errorf("no field is %+v", want)
		}
	}
}

func TestIncompleteDeclarationIsAnError(t *testing.T) {
	var n int
	errorsOf := func(edit func(*field)) []error {
		f := field{name: "n", about: "A number.", codec: count(&n, atLeast(0)), byDefault: is(&n, 1)}
		edit(&f)
		d := describer{axes: keywords{}}
		d.mapping("", "#", &shape{fields: []field{f}})
		return d.errs
	}
	if errs := errorsOf(func(*field) {}); errs != nil {
		t.Fatal(errs)
	}
	for name, edit := range map[string]func(*field){
		"no description":            func(f *field) { f.about = "" },
		"no type":                   func(f *field) { f.codec = codec{} },
		"no shape":                  func(f *field) { f.shape = nil },
		"no default":                func(f *field) { f.byDefault = defaultValue{} },
		"required with a default":   func(f *field) { f.required = true },
		"condition without a value": func(f *field) { f.condition, f.byDefault = true, described("any") },
		"exclusive and not derived": func(f *field) { f.exclusive = true },
	} {
		if errorsOf(edit) == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

// A declaration names its variable twice, in the codec and in the default.
func TestDefaultIsStoredInTheVariableOfItsField(t *testing.T) {
	var s Scenario
	for _, p := range boundPlaces("", schema(&s, &Catalog{}).fields) {
		if p.byDefault.set == nil {
			continue
		}
		s = Scenario{}
		zero := p.write().Value
		isWritten := p.generalDefault() != zero
		if isStored := !reflect.DeepEqual(s, Scenario{}); isStored != isWritten {
			t.Errorf("the default of %s is stored in another variable", p.path())
		}
	}
}

// everyFieldCatalog has the hosts, systems and workloads to which only some fields apply.
func everyFieldCatalog() Catalog {
	cat := fakeCatalog()
	cat.Distributions = append(cat.Distributions, hotspot)
	cat.Workloads = append(cat.Workloads, WorkloadEntry{Name: messages, Messages: true}, WorkloadEntry{Name: holderWorkload, Lease: time.Second})
	cat.Systems = append(cat.Systems, SystemEntry{Name: "store", Primitives: []bench.Primitive{bench.ControllerPrimitive}})
	cat.Hosts = append(cat.Hosts, HostEntry{Name: "shared", Shared: true})
	cat.Systems = append(cat.Systems, SystemEntry{Name: "broker", Host: "process", Broker: true, OnlyMessages: true})
	cat.Hosts = append(cat.Hosts, HostEntry{Name: "sandbox", Systems: []string{"queue"}})
	cat.Systems = append(cat.Systems, SystemEntry{Name: "queue", Host: "sandbox", Broker: true, OnlyMessages: true, Fronted: func(map[string]string) error { return nil }})
	return cat
}

// parsedValue returns the value that the parser gives a field, as a scenario would write it.
func parsedValue(t *testing.T, text, path string) string {
	t.Helper()
	s, err := Parse("case", []byte("{"+text+"}"), everyFieldCatalog())
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	all := boundPlaces("", schema(s, &Catalog{}).fields)
	all = append(all, boundPlaces("systems[]", systemFields(&s.Systems[0], &Catalog{}))...)
	for i := range s.Faults {
		all = append(all, boundPlaces("faults[]", stepFields(&s.Faults[i]))...)
	}
	if s.Application != nil {
		all = append(all, boundPlaces("application", applicationCodec(s.Application).fields)...)
	}
	at := slices.IndexFunc(all, func(p place) bool { return p.path() == path })
	if at < 0 {
		t.Fatalf("this test cannot read %s", path)
	}
	p := all[at]
	if isLeftToItsUser := p.byDefault.deferred && p.byDefault.derive == nil; isLeftToItsUser && p.isOmitted() {
		return p.generalDefault()
	}
	return p.write().Value
}

func TestDocumentedDefaultsAreTheParsers(t *testing.T) {
	const (
		plain    = "systems: etcdraft"
		episodes = plain + ", faults: {at: 1s, for: 1s, episodes: 3, fault: kill(n1)}"
		existing = plain + ", host: shared, nodes: 4"
		preset   = plain + ", cpu: {model: go-tcp}"
		fronted  = "systems: queue, application: {command: x, health: /}"
		hotKeys  = plain + ", workload: {distribution: hotspot}"
		elects   = "systems: store, workload: {name: leader-election}"
		kube     = "systems: store, workload: {name: leader-election, contenders: kubernetes}"
	)
	appliesIn := map[string]string{
		"workload.hot_keys": hotKeys, "workload.hot_ops": hotKeys, "workload.consume": "systems: broker",
		"faults[].recover": episodes, "faults[].rest": episodes, "application.instances": fronted,
		"workload.contenders": elects, "workload.renew_deadline": kube, "workload.retry_period": kube, "workload.connections": kube,
	}
	exceptions := map[string]struct{ scenario, documented, value string }{
		"links":              {"systems: broker", "`none`", "none"},
		"disk.kind":          {plain + ", time: virtual", "`memory`", "memory"},
		"disk.sync":          {plain + ", time: virtual", "`500us`", "500µs"},
		"cpu.per_message":    {preset, "the preset's", goTCPPerMessage.String()},
		"cpu.per_request":    {preset, "the preset's", goTCPPerRequest.String()},
		"cpu.per_kib":        {preset, "the preset's", goTCPPerKiB.String()},
		"cpu.per_command":    {preset, "the preset's", goTCPPerCommand.String()},
		"cpu.per_dependency": {preset, "the preset's", goTCPPerDependency.String()},
		"duration":           {episodes, "long enough", "41.3s"},
		"load.abandon":       {plain + ", load: {deadline: 20s}", "long enough", "20s"},
		"load.rate":          {existing, "`0`", "0"},
		"workload.name":      {"systems: broker", "`messages`", "messages"},
		"workload.preload":   {existing, "`off`", "off"},
		"load.deadline":      {fronted, "`1s`", "1s"},
		"probes.once":        {fronted, "`on`", "on"},
		"probes.rate":        {existing, "100 in total", "25"},
	}
	fields, err := Fields(everyFieldCatalog())
	if err != nil {
		t.Fatal(err)
	}
	literal := regexp.MustCompile("^`([^`]+)`(?:, or (.+))?$")
	for _, f := range fields {
		m := literal.FindStringSubmatch(f.Default)
		if m == nil {
			continue
		}
		if f.Path == "load.ramp.over" { // its default is the name of a field
			s, err := Parse("case", []byte("{systems: etcdraft, duration: 7s, load: {ramp: {to: 5}}}"), fakeCatalog())
			if err != nil || m[1] != "duration" || s.Load.Ramp.Over != 7*time.Second {
				t.Errorf("a ramp does not last for the %s: %v", f.Default, err)
			}
			continue
		}
		text, ok := appliesIn[f.Path]
		if !ok {
			text = plain
		}
		if got := parsedValue(t, text, f.Path); got != m[1] {
			t.Errorf("%s is %s, but its documented default is %s", f.Path, got, f.Default)
		}
		e, hasCase := exceptions[f.Path]
		switch hasException := m[2] != ""; {
		case hasException != hasCase || !strings.HasPrefix(m[2], e.documented):
			t.Errorf("%s needs a case for exactly its documented exception: %s", f.Path, f.Default)
		case hasCase:
			if got := parsedValue(t, e.scenario, f.Path); got != e.value {
				t.Errorf("%s is %s in {%s}, but its documented default is %s", f.Path, got, e.scenario, f.Default)
			}
		}
	}
}
