package cmd

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/claims"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/thresholdreport"
	"nines/internal/redact"
	"nines/internal/testenv"
)

// An example is a command line that a reader may copy.
type example struct{ from, line string }

var (
	block  = regexp.MustCompile("(?ms)^ *```\\w*\n(.*?)^ *```$")
	inline = regexp.MustCompile("`(nines [a-z]+ [^`]+)`") // "nines COMMAND" without arguments is a mention, not an example
	// A placeholder is a value that the reader must supply, such as DIR.
	placeholder = regexp.MustCompile(`(^|[ =,])[A-Z][A-Z0-9]+\b`)
)

// TestExamples checks every command line in the README, the docs and the help texts. Quick commands run
// on the files shown in the docs and on short virtual-time runs. For a scenario, the first trial runs.
// For other commands, only the flags and the scenario are parsed. A command may reach any result, but
// must not reject its input.
func TestExamples(t *testing.T) {
	testenv.Slow(t)
	if testing.Short() {
		t.Skip("too slow for -short: runs the commands in the docs")
	}
	repository, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	all := append(docExamples(t, repository), helpExamples(t)...)
	if len(all) < 60 {
		t.Fatalf("found only %d examples: %v", len(all), all)
	}
	setUpExampleDir(t, repository, all)
	seen, tried := map[string]bool{}, map[string]bool{}
	for _, x := range all {
		args := words(x.line)[1:]
		if line := strings.Join(args, " "); !seen[line] {
			seen[line] = true
			t.Run(x.from+": "+line, func(t *testing.T) { tryExample(t, args, tried) })
		}
	}
}

// tryExample runs a command line, or only parses it.
func tryExample(t *testing.T, args []string, tried map[string]bool) {
	var c cli
	parser, err := kong.New(&c, cmdline.WithValueTypes(), kong.Name("nines"), kong.Writers(io.Discard, io.Discard), kong.Exit(func(int) { t.SkipNow() })) // the example prints help
	if err != nil {
		t.Fatal(err)
	}
	k, err := parser.Parse(args)
	switch {
	case err != nil:
		t.Fatal(err)
	case slices.ContainsFunc(args, placeholder.MatchString):
		return
	case k.Command() == "k8s merge": // never contact the cluster of the user's kubeconfig
		return
	}
	switch name, _, _ := strings.Cut(k.Command(), " "); name {
	case "run":
		var names []string
		if c.Run.Resume == "" {
			names, _, err = c.Run.Names()
		}
		if err == nil {
			var plans []runner.Plan
			plans, err = c.Run.Plans(names)
			for _, p := range plans {
				wantNoScenarioWarning(t, p.Scenario)
			}
		}
		if err == nil {
			err = thresholdreport.Run(t.Context(), io.Discard, thresholdreport.Options{Thresholds: c.Run.Threshold}, func(*thresholdreport.Checks) error { return nil })
		}
		if err == nil && len(names) == 1 {
			tryTrial(t, c.Run, tried)
		}
	case "claims":
		_, err = claims.Read(nil, c.Claims.File, nil)
	case "saturate":
		var s *scenario.Scenario
		if s, err = c.Saturate.Effective(); err == nil {
			wantNoScenarioWarning(t, s)
		}
	case "scorecard":
		if !strings.Contains(strings.Join(args, " "), ".yaml") { // a system file of the reader's
			c.Scorecard.Secrets = new(redact.Secrets)
			_, err = c.Scorecard.Plans()
		}
	case "explore":
		if c.Explore.Resume == "" {
			if _, errs, code := nines(t, append(args, "--dry-run")...); code != exit.OK {
				requireFUSEFor(t, errs)
				t.Errorf("exit code %d: %s", code, errs)
			}
		}
	case "check":
		_, err = c.Check.Scenario(new(redact.Secrets))
	case "merge": // the slices are the reader's
		err = thresholdreport.Run(t.Context(), io.Discard, thresholdreport.Options{Thresholds: c.Merge.Threshold}, func(*thresholdreport.Checks) error { return nil })
	case "calibrate", "doctor":
	case "cleanup": // never contact the example's addresses, which the test does not own
	case "watch": // never contact the example's addresses
		o := thresholdreport.Options{Thresholds: c.Watch.Threshold}
		err = thresholdreport.Run(t.Context(), io.Discard, o, func(*thresholdreport.Checks) error { return nil })
	case "project":
		args = append(args, "--years", "100", "--out", ".")
		fallthrough
	default:
		if _, errs, code := nines(t, args...); code == exit.Usage || code == exit.Internal {
			t.Errorf("exit code %d: %s", code, errs)
		}
	}
	if err != nil {
		requireFUSEFor(t, err.Error())
		t.Error(err)
	}
}

func wantNoScenarioWarning(t *testing.T, s *scenario.Scenario) {
	t.Helper()
	for _, warning := range assembly.Warnings(s) {
		t.Errorf("%s: %s", s.Name, warning)
	}
}

// The scenarios that the docs show, the one that nines init writes, and those of the built-in claims get
// no warning.
func TestDocumentedScenariosGetNoWarning(t *testing.T) {
	repository, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	starter, _, _ := nines(t, "init")
	texts := []string{starter}
	for _, page := range pages(t, repository) {
		for _, b := range block.FindAllStringSubmatch(page, -1) {
			texts = append(texts, b[1])
		}
	}
	found := 0
	for _, text := range texts {
		if s, err := scenario.Parse("docs", []byte(text), assembly.Catalog()); err == nil { // most blocks are not scenarios
			found++
			wantNoScenarioWarning(t, s)
		}
	}
	if found < 5 {
		t.Errorf("found only %d scenarios", found)
	}
}

// TestFlagsInDocs checks that every flag in the README and the docs exists in some command.
func TestFlagsInDocs(t *testing.T) {
	parser, err := kong.New(&cli{}, cmdline.WithValueTypes(), kong.Name("nines"))
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{"help": true}
	for _, command := range parser.Model.Leaves(false) {
		for _, f := range command.Flags {
			known[f.Name] = true
		}
	}
	repository, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	texts := pages(t, repository)
	delete(texts, "docs/upgrading.md") // it names the flags that are gone
	for name, text := range texts {
		for _, m := range regexp.MustCompile("`--([a-z0-9-]+)").FindAllStringSubmatch(text, -1) {
			if n++; !known[m[1]] {
				t.Errorf("%s names --%s, which no command has", name, m[1])
			}
		}
	}
	if n < 10 {
		t.Errorf("found only %d flags", n)
	}
}

// docExamples returns the examples in the README, the docs and their scripts.
func docExamples(t *testing.T, repository string) (all []example) {
	for name, text := range pages(t, repository) {
		text = directive.ReplaceAllString(text, "") // TestSamples runs the blocks that have a directive
		for _, b := range block.FindAllStringSubmatch(text, -1) {
			all = append(all, commandLines(name, b[1])...)
		}
		for _, m := range inline.FindAllStringSubmatch(text, -1) {
			all = append(all, example{name, strings.Join(strings.Fields(m[1]), " ")})
		}
	}
	scripts, _ := filepath.Glob(filepath.Join(repository, "docs", "example", "*.sh")) // the pattern is well-formed
	for _, script := range scripts {
		text, err := os.ReadFile(script)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, commandLines(filepath.Base(script), strings.ReplaceAll(string(text), `"$@"`, ""))...)
	}
	slices.SortFunc(all, func(a, b example) int { return strings.Compare(a.from+a.line, b.from+b.line) })
	return all
}

// commandLines returns the calls of nines in a terminal session, a shell script or a workflow.
func commandLines(from, text string) (all []example) {
	call := regexp.MustCompile(`(?m)^[ -]*(?:\$ |run: )?(?:bin/|go run \./cmd/)?(nines .*)`)
	expression := regexp.MustCompile(`\$\{\{.*?\}\}`) // of a workflow
	text = expression.ReplaceAllString(strings.ReplaceAll(text, "\\\n", ""), "1")
	for _, m := range call.FindAllStringSubmatch(text, -1) {
		all = append(all, example{from, strings.TrimSpace(m[1])})
	}
	return all
}

func pages(t *testing.T, repository string) map[string]string {
	t.Helper()
	texts := map[string]string{}
	add := func(path string) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[strings.TrimPrefix(path, repository+"/")] = string(data)
	}
	add(filepath.Join(repository, "README.md"))
	add(filepath.Join(repository, "CONTRIBUTING.md"))
	err := filepath.WalkDir(filepath.Join(repository, "docs"), func(path string, d fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == ".md" && filepath.Base(filepath.Dir(path)) != "adr" {
			add(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return texts
}

// helpExamples returns the examples in the help texts.
func helpExamples(t *testing.T) (all []example) {
	parser, err := kong.New(&cli{}, cmdline.WithValueTypes(), kong.Name("nines"))
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range parser.Model.Children {
		for line := range strings.Lines(command.Detail) {
			if line = strings.TrimSpace(line); strings.HasPrefix(line, "nines ") {
				all = append(all, example{command.Name + " --help", line})
			}
		}
	}
	return all
}

// words splits a line as a shell would, up to a comment, another command or a redirection.
func words(line string) (all []string) {
	word, open, quote := "", false, rune(0)
	for _, r := range line + " " {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote, open = r, true
		case quote != 0:
			word += string(r)
		case r == ' ' || r == ';':
			if open {
				all, word, open = append(all, word), "", false
			}
			if r == ';' {
				return all
			}
		case !open && strings.ContainsRune("#|<>", r):
			return all
		default:
			word, open = word+string(r), true
		}
	}
	return all
}

// runDirPattern matches a results directory in an example.
var runDirPattern = regexp.MustCompile(`\bresults/([\w.-]+)`)

// setUpExampleDir creates the files and directories that the examples refer to, and changes into their
// directory.
func setUpExampleDir(t *testing.T, repository string, all []example) {
	t.Chdir(t.TempDir())
	histories, err := os.ReadFile(filepath.Join(repository, "docs", "histories.md"))
	if err != nil {
		t.Fatal(err)
	}
	shown := map[string]string{"history.csv": "session,node,kind,key,arg,result,outcome,due_ms", "faults.csv": "fault,start_ms"}
	for _, b := range block.FindAllStringSubmatch(string(histories), -1) {
		for file, begins := range shown {
			if strings.HasPrefix(b[1], begins) {
				write(t, file, b[1])
				delete(shown, file)
			}
		}
	}
	if len(shown) > 0 {
		t.Errorf("docs/histories.md does not show %v", shown)
	}
	for _, text := range pages(t, repository) {
		for _, m := range directive.FindAllStringSubmatch(text, -1) {
			if m[1] == "file" {
				write(t, strings.TrimSpace(m[2]), m[3])
			}
		}
	}
	for name, target := range map[string]string{
		"docs":        "docs",
		"orders.yaml": "docs/example/orders.yaml",
		"k6.json.gz":  "cmd/internal/analyze/testdata/requestlogs/k6-one-of-three.json.gz",
		"results.jtl": "cmd/internal/analyze/testdata/requestlogs/synthetic/jmeter-debug-sampler.jtl.gz",
		"jepsen.edn":  "cmd/internal/analyze/testdata/histories/nemesis-stop-then-start.edn",

		"pgbench_log.4711":   "cmd/internal/analyze/testdata/requestlogs/pgbench-stall-thread-0.gz",
		"pgbench_log.4711.1": "cmd/internal/analyze/testdata/requestlogs/pgbench-stall-thread-1.gz",
	} {
		if err := os.Symlink(filepath.Join(repository, target), name); err != nil {
			t.Fatal(err)
		}
	}
	for _, checkout := range []string{"base", "change"} { // those of the workflow for pull requests
		if err := os.Symlink(".", checkout); err != nil {
			t.Fatal(err)
		}
	}
	write(t, "requests.csv", "time,took,code\n2026-01-01T00:00:00Z,12,200\n2026-01-01T00:00:01Z,15,503\n2026-01-01T00:00:02Z,11,200\n")
	write(t, "commits.csv", "1767225600,COMMITTED,a,1200\n1767225601,FAILED,a,1500\n1767225602,COMMITTED,a,1100\n")
	write(t, "outages.csv", "class,outage_s\nkill(leader),1.2\nkill(leader),1.4\n")
	made := func(args ...string) string {
		out, errs, code := nines(t, args...)
		if code == exit.Usage || code == exit.Internal {
			t.Fatalf("%v: exit code %d: %s", args, code, errs)
		}
		return out
	}
	write(t, "my.yaml", made("init"))
	write(t, "mydb.yaml", made("init", "system"))
	write(t, "consul.yaml", made("init", "system", "--from", "consul"))
	write(t, "rates.yaml", made("list", "rates"))
	write(t, "my-claims.yaml", made("list", "claims"))
	made("run", "--systems", "etcdraft,single", "--time", "virtual", "--rate", "50", "--set", "probes.rate=20", "--set", "workload.keys=50",
		"--set", "load.policy=round-robin", "-q", "--out", "results/quickstart")
	made("run", "--systems", "2pc", "--time", "virtual", "--rate", "50", "--duration", "2s", "--set", "probes.rate=20",
		"--set", "faults=[]", "--set", "workload.name=append", "-q", "--out", "results/txn")
	if err := os.MkdirAll("store/latest", 0o755); err != nil {
		t.Fatal(err)
	}
	made("export", "results/txn/trials/2pc-1", "--format", "edn", "--out", "store/latest/history.edn")
	made("export", "results/txn/trials/2pc-1", "--format", "edn", "--out", "history.edn")
	for _, x := range all {
		for _, m := range runDirPattern.FindAllStringSubmatch(x.line, -1) {
			target := "quickstart"
			if m[1] == "reference" {
				target = filepath.Join(repository, "results", "reference")
			}
			switch _, err = os.Lstat(m[0]); {
			case err == nil:
			case strings.Contains(m[1], "ttl"): // runs that stand side by side must be distinct
				made("run", "--systems", "single", "--time", "virtual", "--rate", "50", "--set", "probes.rate=20", "-q", "--out", m[0])
			default:
				if err := os.Symlink(target, m[0]); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}
