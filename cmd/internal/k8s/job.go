package k8s

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/overrides"
	"nines/cmd/internal/run"
	"nines/cmd/internal/scorecard"
	"nines/cmd/internal/watch"
	"nines/internal/redact"
	"nines/results"
)

type jobCmd struct {
	Command    []string          `arg:"" help:"After --, the command to execute in the pod: run or watch, or with --slices run, scorecard or explore."`
	Namespace  string            `required:"" short:"n" placeholder:"NAME" help:"Namespace of the Job, the Secret and the pods that get faults."`
	Image      string            `required:"" placeholder:"IMAGE" help:"Image of nines, built from its Containerfile."`
	Name       string            `default:"nines" placeholder:"NAME" help:"Name of the Job and the other objects: nines or nines-SUFFIX. Default: nines."`
	Slices     *int              `placeholder:"N" help:"Print an Indexed Job of N pods, each of which does one slice of the command."`
	Secret     string            `placeholder:"NAME" help:"Secret with the credentials, in keys such as username, password, dbname or redis-password."`
	SecretKey  map[string]string `mapsep:"none" placeholder:"VARIABLE=KEY" help:"Set an environment variable to the value of a key in the Secret. May be repeated."`
	SecretFile map[string]string `mapsep:"none" placeholder:"VARIABLE=KEY" help:"Set an environment variable to the path of a key in the Secret, such as PGSSLROOTCERT=ca.crt. May be repeated."`
	Overlay    string            `predictor:"file" env:"NINES_POD_OVERLAY" placeholder:"FILE" help:"Partial pod template with resources, tolerations or pull secrets, for the Job's pod and the pods that it creates."`
}

// Help returns the details for nines k8s job --help.
func (*jobCmd) Help() string {
	return "Prints a Job, its ServiceAccount, the Role that the command needs, and a ConfigMap with the local files that it names. Pipe them to " +
		"kubectl apply. This command does not contact a cluster.\n\n" +
		"The first lines of the output show how to follow the Job, fetch its results and remove it." +
		cmdline.Examples(
			"nines k8s job -n db --image registry.example/nines --secret pg-app -- watch postgresql --endpoints pg-rw:5432 --for 10m",
			"nines k8s job -n lab --image registry.example/nines --slices 8 -- explore --systems raft --for 1h",
		) +
		cmdline.ExitCodes(nil)
}

func (c *jobCmd) Run(ctx context.Context, t console.Terminal, outside assembly.Outside) error {
	job := &job{
		Name: c.Name, Namespace: c.Namespace, Image: c.Image, Args: c.Command, Overlay: c.Overlay,
		Secret: c.Secret, SecretKeys: c.SecretKey, SecretFiles: c.SecretFile,
	}
	if c.Slices != nil {
		if job.Slices = *c.Slices; job.Slices < 1 || job.Slices > results.MaxSlices {
			return exit.BadInput(fmt.Errorf("--slices %d: want from 1 to %d", job.Slices, results.MaxSlices))
		}
	}
	if err := cmp.Or(job.Check(), checkCommand(job)); err != nil {
		return exit.BadInput(err)
	}
	inner, err := parseCommand(t, job)
	if inner == nil {
		return err
	}
	printed, secrets := redact.FromContext(ctx), new(redact.Secrets) // do not hide the value of --secret: it is only a Secret's name
	ctx = redact.NewContext(ctx, secrets)
	defer func() { _ = printed.Decode(secrets.Encode()) }() // an error may quote them; Decode fails only if there are none
	switch job.Args[0] {
	case "run":
		inner.Run.Outside = outside
		err = planRunJob(ctx, inner.Run, job)
	case "watch":
		err = planWatchJob(ctx, inner.Watch, job)
	case "scorecard":
		err = planScorecardJob(ctx, inner.Scorecard, outside, job)
	case "explore":
		err = planSearchJob(ctx, inner.Explore, outside, job)
	}
	if err != nil {
		return err
	}
	text, err := job.Manifests()
	if err != nil {
		return exit.BadInput(err)
	}
	_, err = fmt.Fprint(t.Out, text)
	return err
}

func checkCommand(job *job) error {
	name := job.Args[0]
	onlyInSlices := name == "scorecard" || name == "explore"
	switch {
	case name == "run":
	case job.Slices > 0 && !onlyInSlices:
		return fmt.Errorf("%q has no slices: want run, scorecard or explore after --", name)
	case job.Slices == 0 && onlyInSlices:
		return fmt.Errorf("a Job executes %s only in slices: add --slices N, which may be 1", name)
	case job.Slices == 0 && name != "watch":
		return fmt.Errorf("a Job cannot execute %q: want run or watch after --", name)
	}
	return nil
}

// parseCommand parses the Job's command, and rejects flags that cannot work in its pod. It returns nil after printing help.
func parseCommand(t console.Terminal, job *job) (*jobCommands, error) {
	inner := new(jobCommands)
	help := false
	parser, err := kong.New(inner, kong.Name("nines"), kong.Writers(t.Err, t.Err), kong.Exit(func(int) { help = true }), cmdline.WithValueTypes())
	if err != nil {
		return nil, err
	}
	k, err := cmdline.Parse(parser, cmdline.NormalizeArgs(job.Args))
	switch {
	case help:
		return nil, nil
	case err != nil:
		return nil, err
	}
	for _, typed := range k.Path {
		if typed.Flag == nil {
			continue
		}
		name := typed.Flag.Name
		if job.Slices > 0 && notInSlices[name] != "" {
			return nil, exit.BadInput(fmt.Errorf("--%s cannot be used in a Job with --slices: %s", name, notInSlices[name]))
		}
		if notInJob[name] != "" {
			return nil, exit.BadInput(fmt.Errorf("--%s cannot be used in a Job: %s", name, notInJob[name]))
		}
	}
	if err := errors.Join(checkOutput("--out", inner.Run.Out+inner.Watch.Out), checkOutput("--junit", inner.Run.JUnit+inner.Watch.JUnit)); err != nil {
		return nil, exit.BadInput(err)
	}
	return inner, nil
}

// jobCommands are the commands that a Job can execute.
type jobCommands struct {
	Run       run.Command       `cmd:"" help:"Run a scenario: generate load, inject faults and report."`
	Watch     watch.Command     `cmd:"" help:"Measure the downtime of an existing cluster or service."`
	Scorecard scorecard.Command `cmd:"" help:"Compare throughput, latency and availability in one table."`
	Explore   explore.Command   `cmd:"" help:"Search for the faults that break a system, and shrink them."`
}

// notInJob has the flags that cannot work in a pod, with the reason.
var notInJob = map[string]string{
	"credentials": "put the credentials in a Secret, and name that with --secret",
	"kubeconfig":  "the pod uses its service account; pass the flag to kubectl apply",
	"context":     "the pod uses its service account; pass the flag to kubectl apply",
	"resume":      "the pod starts without results",
	"baseline":    "fetch the results, and use nines compare",
}

// discard is the terminal of a command that is only validated.
func discard() console.Terminal {
	return console.Terminal{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard}
}

// planRunJob validates the run without contacting anything, and adds what it needs to the job.
func planRunJob(ctx context.Context, c run.Command, job *job) error {
	if c.Namespace != "" && c.Namespace != job.Namespace {
		return exit.BadInput(fmt.Errorf("the Job's Role is valid only in namespace %s: remove --namespace %s from the command", job.Namespace, c.Namespace))
	}
	if slices.Contains(append(c.More, c.Scenario), "-") {
		return exit.BadInput(errors.New("the pod has no standard input: put the scenario in a file"))
	}
	c.Endpoints = job.AddEndpoints(c.Endpoints)
	c.Slice = cmp.Or(c.Slice, job.FirstSlice())
	c.Credentials, c.JUnit, c.Secrets, c.ValidateOnly = "", "", redact.FromContext(ctx), true
	if err := c.Run(ctx, discard()); err != nil {
		return err
	}
	names, _, err := c.Names()
	if err != nil {
		return err
	}
	plans, err := c.Plans(names)
	if err != nil {
		return err
	}
	var trials []assembly.Trial
	for i, p := range plans {
		trials = append(trials, assembly.Plan(p.Scenario)...)
		job.Files = append(job.Files, localFiles(&c, names[i])...)
	}
	if job.Slices > 0 {
		return checkSliceTrials(trials)
	}
	if err := addTrialsToJob(job, trials); err != nil {
		return exit.BadInput(err)
	}
	return nil
}

// localFiles returns the files that a valid run of a scenario reads.
func localFiles(c *run.Command, name string) (files []string) {
	if file, data, _ := scenario.Open(name); file == name {
		files = append(referenced("", data, filepath.Dir(file), "."), file)
	}
	return append(files, referencedFiles(c.Systems, c.Set)...)
}

// referencedFiles returns the files that the values of --systems and --set name.
func referencedFiles(systems, sets []string) []string {
	files := referenced("systems", []byte(overrides.YAMLList(systems)), ".")
	for _, text := range sets {
		set, _ := scenario.ParseSet(text)
		files = append(files, referenced(set.Path, []byte(set.Value), ".")...)
	}
	return files
}

// planWatchJob validates the watch without contacting anything, and adds its files to the job.
func planWatchJob(ctx context.Context, c watch.Command, job *job) error {
	inSecret := func(value string) bool { return strings.HasPrefix(value, "@"+secretDir+"/") }
	if c.Header = slices.DeleteFunc(c.Header, inSecret); inSecret(c.Data) {
		c.Data = "unknown"
	}
	for _, value := range append(c.Header, c.Data) {
		if file, ok := strings.CutPrefix(value, "@"); ok {
			job.Files = append(job.Files, file)
		}
	}
	job.Files = append(job.Files, referenced("systems", []byte(overrides.YAMLList([]string{c.System})), ".")...)
	c.Endpoints = job.AddEndpoints(c.Endpoints)
	c.Credentials, c.JUnit, c.ValidateOnly = "", "", true
	return c.Run(ctx, discard())
}
