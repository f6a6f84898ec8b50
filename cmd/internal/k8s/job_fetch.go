package k8s

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"nines/adapters/host/kube"
	"nines/cmd/internal/exit"
	"nines/internal/humanize"
	"nines/internal/sleep"
	"nines/results"
)

// A cluster is the part of [kube.Client] that a [fetcher] uses.
type cluster interface {
	Get(ctx context.Context, k kube.Kind, name string, params url.Values, into any) error
	Log(ctx context.Context, pod string, params url.Values) (io.ReadCloser, error)
	Output(ctx context.Context, pod, container string, argv ...string) (io.ReadCloser, error)
}

// A fetcher saves the slices of an Indexed Job as they finish.
type fetcher struct {
	Cluster cluster
	Name    string // of the Job
	Parent  string // where the directory of the slices is created
	// IdleTimeout is how long it waits while no missing slice has a running pod.
	IdleTimeout time.Duration
	// Print reports progress, and Warn why a slice may be missing. Both get the same line again while nothing changes.
	Print, Warn func(format string, args ...any)

	uid, dir string
	waiting  []results.Slice
	failures map[results.Slice]int
}

const (
	pollInterval = 5 * time.Second
	// attempts is how often the transfer of a slice is tried.
	attempts = 3
)

// Fetch returns the directory of the slices when each one is saved or lost. That directory belongs to one Job object,
// and slices that it already has are kept. A lost slice is no error.
func (f *fetcher) Fetch(ctx context.Context) (dir string, err error) {
	job, err := f.open(ctx)
	if err != nil {
		return "", err
	}
	for active := time.Now(); ; {
		if job != nil {
			running, err := f.advance(ctx, job)
			if err != nil {
				return f.dir, err
			}
			if running {
				active = time.Now()
			}
		}
		if len(f.waiting) == 0 {
			return f.dir, nil
		}
		if time.Since(active) >= f.IdleTimeout {
			f.Warn("Stopped waiting for %s, which had no running pod for %s. To wait longer, run this command again.",
				humanize.Count(len(f.waiting), "slice"), humanize.Span(f.IdleTimeout))
			return f.dir, nil
		}
		if !sleep.For(ctx, pollInterval) {
			return f.dir, exit.ErrInterrupted
		}
		job, err = observe(ctx, f.Cluster, f.Name)
		if kube.HasStatus(err, http.StatusNotFound) || err == nil && job.Metadata.UID != f.uid {
			f.Warn("Job %s was deleted.", f.Name)
			return f.dir, nil
		}
		if err != nil && ctx.Err() == nil {
			f.Warn("Cannot read Job %s, and trying again: %v", f.Name, err)
		}
	}
}

func (f *fetcher) open(ctx context.Context) (*snapshot, error) {
	if problems := validation.IsDNS1123Label(f.Name); len(problems) > 0 {
		return nil, exit.BadInput(fmt.Errorf("--name %q: %s", f.Name, problems[0]))
	}
	job, err := observe(ctx, f.Cluster, f.Name)
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("read Job %s: %w", f.Name, err))
	}
	if !job.hasSlices() {
		return nil, exit.BadInput(fmt.Errorf("the Job %s has no slices: want one that nines k8s job --slices printed", f.Name))
	}
	f.uid, f.failures = job.Metadata.UID, map[results.Slice]int{}
	f.dir = filepath.Join(f.Parent, fmt.Sprintf("%s-slices-%.8s", f.Name, notInKey.ReplaceAllString(f.uid, "")))
	for i := range job.Spec.Completions {
		f.waiting = append(f.waiting, results.Slice{Index: i + 1, Count: job.Spec.Completions})
	}
	f.Print("Fetching %s of Job %s into %s", humanize.Count(len(f.waiting), "slice"), f.Name, f.dir)
	return job, os.MkdirAll(f.dir, 0o755)
}

// advance fetches the slices that are ready, and reports whether a pod is still working on another.
func (f *fetcher) advance(ctx context.Context, job *snapshot) (running bool, err error) {
	for _, s := range slices.Clone(f.waiting) {
		done, err := f.fetchSlice(ctx, job, s)
		switch {
		case ctx.Err() != nil:
			return false, exit.ErrInterrupted
		case kube.HasStatus(err, http.StatusForbidden) || exit.IsUnwritable(err):
			return false, exit.BadInput(fmt.Errorf("slice %s: %w", s, err))
		case err != nil:
			f.failures[s]++
			done = f.failures[s] == attempts || errors.Is(err, errNoResults) || errors.Is(err, errOmitted)
			f.Warn("Slice %s was not fetched: %v", s, err)
		}
		if done {
			f.waiting = slices.DeleteFunc(f.waiting, func(other results.Slice) bool { return other == s })
		} else if slices.ContainsFunc(job.podsOf(s), (*kube.Pod).Ready) {
			running = true
		}
	}
	return running, nil
}

// fetchSlice reports whether there is nothing left to wait for.
func (f *fetcher) fetchSlice(ctx context.Context, job *snapshot, s results.Slice) (done bool, err error) {
	for _, p := range job.podsOf(s) {
		held, err := f.holds(ctx, p)
		if held {
			return true, f.fetchHeld(ctx, p, s)
		}
		if kube.HasStatus(err, http.StatusForbidden) { // after any other error, the next poll looks again
			return false, err
		}
	}
	if f.has(s) {
		f.Print("Slice %s was fetched earlier.", s)
		return true, nil
	}
	if !job.finished(s) {
		if why := job.whyIdle(s); why != "" {
			f.Print("Waiting for slice %s: %s", s, why)
		}
		return false, nil
	}
	p := job.counted(s)
	if p == nil {
		f.Warn("Slice %s is lost: its pod was deleted after it had finished, and Kubernetes does not replace such a pod.", s)
		return true, nil
	}
	if code, details := p.Exit(mainContainer); code >= 0 && !isVerdict(code) {
		f.Warn("Slice %s failed: %s", s, describeExit(p, code, details))
	}
	return true, f.fetchLog(ctx, p, s)
}

func (f *fetcher) has(s results.Slice) bool {
	_, err := os.Stat(filepath.Join(f.dir, dirOf(s)))
	return err == nil
}

// holds reports whether a pod waits in [hold].
func (f *fetcher) holds(ctx context.Context, p *kube.Pod) (bool, error) {
	if !p.Ready() {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	log, err := f.Cluster.Log(ctx, p.Metadata.Name, url.Values{"container": {mainContainer}, "tailLines": {"1"}})
	if err != nil {
		return false, err
	}
	defer log.Close()
	line, err := io.ReadAll(log)
	return strings.TrimSpace(string(line)) == heldLine, err
}

// fetchHeld copies the results out of a running pod, and then lets it exit.
func (f *fetcher) fetchHeld(ctx context.Context, p *kube.Pod, s results.Slice) error {
	if !f.has(s) {
		archive, err := f.Cluster.Output(ctx, p.Metadata.Name, mainContainer, heldLink, "k8s", "send")
		if err != nil {
			return err
		}
		defer archive.Close()
		if err := f.save(archive, p, s); err != nil {
			return err
		}
	}
	// The pod may exit before this command has, so an error says nothing. A pod that stays is removed with its Job.
	if output, err := f.Cluster.Output(ctx, p.Metadata.Name, mainContainer, heldLink, "k8s", "release"); err == nil {
		_, _ = io.Copy(io.Discard, output)
		output.Close()
	}
	return nil
}

func (f *fetcher) fetchLog(ctx context.Context, p *kube.Pod, s results.Slice) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	log, err := f.Cluster.Log(ctx, p.Metadata.Name, url.Values{"container": {resultsContainer}})
	if err != nil {
		return err
	}
	defer log.Close()
	return f.save(base64.NewDecoder(base64.StdEncoding, log), p, s)
}

func (f *fetcher) save(archive io.Reader, p *kube.Pod, s results.Slice) error {
	if err := extractDir(archive, dirOf(s), f.dir); err != nil {
		return fmt.Errorf("pod %s: %w", p.Metadata.Name, err)
	}
	f.Print("Slice %s was fetched from pod %s.", s, p.Metadata.Name)
	return nil
}
