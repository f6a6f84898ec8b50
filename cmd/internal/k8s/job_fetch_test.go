package k8s

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"nines/adapters/host/kube"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/golden"
)

// A fakePod is a pod of the fake Job. Its results are one file with its name.
type fakePod struct {
	name  string
	index int
	phase string
	code  int
	owner string // the UID of its Job, if that is another
	// log is what the sidecar printed, if that is not the archive.
	log               string
	held, terminating bool
}

func (p fakePod) results() fstest.MapFS {
	return fstest.MapFS{fmt.Sprintf("slice-%d/trials/pod", p.index+1): {Data: []byte(p.name)}}
}

func (p fakePod) object(created time.Time) object {
	metadata := object{
		"name": p.name, "creationTimestamp": created, "annotations": object{indexAnnotation: fmt.Sprint(p.index)},
		"ownerReferences": []object{{"controller": true, "uid": p.owner + "uid"}},
	}
	if p.terminating {
		metadata["deletionTimestamp"] = created
	}
	state := object{"terminated": object{"exitCode": p.code, "reason": "Error", "message": "the end of the log"}}
	switch p.phase {
	case "Running":
		state = object{"running": object{}}
	case "Pending":
		state = object{"waiting": object{"reason": "ImagePullBackOff", "message": "no such image"}}
	}
	status := object{"phase": p.phase, "podIP": "192.0.2.1", "containerStatuses": []object{{"name": mainContainer, "ready": true, "state": state}}}
	return object{"metadata": metadata, "spec": object{"nodeName": "n1"}, "status": status}
}

// A stage is the state of the fake Job for one minute.
type stage struct {
	completed, failed string
	pods              []fakePod // the oldest first
	uid               string
	err               error
}

// A fakeCluster has a Job of three slices, which passes through its stages and stays in the last.
type fakeCluster struct {
	began    time.Time
	stages   []stage
	logErr   error
	commands []string
}

func (c *fakeCluster) now() stage {
	return c.stages[min(int(time.Since(c.began)/time.Minute), len(c.stages)-1)]
}

func (c *fakeCluster) pod(name string) fakePod {
	pods := c.now().pods
	return pods[slices.IndexFunc(pods, func(p fakePod) bool { return p.name == name })]
}

func (c *fakeCluster) Get(_ context.Context, k kube.Kind, _ string, _ url.Values, into any) error {
	s := c.now()
	o := object{
		"metadata": object{"uid": s.uid + "uid", "labels": object{jobLabel: "nines"}},
		"spec":     object{"completionMode": "Indexed", "completions": 3},
		"status":   object{"completedIndexes": s.completed, "failedIndexes": s.failed},
	}
	if k == kube.Pods {
		var items []object
		for i, p := range s.pods {
			items = append(items, p.object(c.began.Add(time.Duration(i)*time.Second)))
		}
		o = object{"items": items}
	}
	data, err := json.Marshal(o)
	return errors.Join(s.err, err, json.Unmarshal(data, into))
}

func (c *fakeCluster) Log(_ context.Context, pod string, params url.Values) (io.ReadCloser, error) {
	p, log, err := c.pod(pod), new(bytes.Buffer), c.logErr
	switch {
	case params.Get("container") == mainContainer:
		if p.held {
			fmt.Fprintln(log, heldLine)
		}
	case p.log != "":
		log.WriteString(p.log)
	case err == nil:
		err = writeArchive(log, p.results(), maxArchiveSize)
	}
	return io.NopCloser(log), err
}

func (c *fakeCluster) Output(_ context.Context, pod, _ string, argv ...string) (io.ReadCloser, error) {
	c.commands = append(c.commands, pod+" "+argv[len(argv)-1])
	out := new(bytes.Buffer)
	return io.NopCloser(out), writeWhole(out, c.pod(pod).results())
}

// fetch returns the pods whose results were saved, in the order of their slices, and the distinct lines of progress.
func (c *fakeCluster) fetch(t *testing.T, parent string) (pods, progress string, took time.Duration, err error) {
	synctest.Test(t, func(t *testing.T) {
		c.began = time.Now()
		f := fetcher{Cluster: c, Name: "nines", Parent: parent, IdleTimeout: 10 * time.Minute, Print: func(format string, args ...any) {
			if line := strings.ReplaceAll(fmt.Sprintf(format+"\n", args...), parent+string(filepath.Separator), ""); !strings.Contains(progress, line) {
				progress += line
			}
		}}
		f.Warn = f.Print
		var dir string
		dir, err = f.Fetch(t.Context())
		took = time.Since(c.began)
		entries, _ := os.ReadDir(dir)
		for _, e := range entries {
			name, _ := os.ReadFile(filepath.Join(dir, e.Name(), "trials", "pod"))
			pods += string(name) + " "
		}
	})
	return strings.TrimSpace(pods), progress, took, err
}

func TestFetch(t *testing.T) {
	type pods = []fakePod
	done := func(name string, index int) fakePod { return fakePod{name: name, index: index, phase: "Succeeded"} }
	running := func(name string, index int) fakePod { return fakePod{name: name, index: index, phase: "Running"} }
	failed := func(name string, index, code int) fakePod {
		return fakePod{name: name, index: index, phase: "Failed", code: code}
	}
	a, b, c := done("a", 0), done("b", 1), done("c", 2)
	lastRuns := stage{completed: "0,1", pods: pods{a, b, running("c", 2)}}
	allDone := stage{completed: "0-2", pods: pods{a, b, c}}
	messages := golden.Open(t)
	cases := map[string]struct {
		stages   []stage
		want     string
		minutes  time.Duration
		commands []string
	}{
		"a replaced pod counts once": {stages: []stage{
			{completed: "0,2", pods: pods{a, c, failed("killed", 1, 137)}},
			{completed: "0-2", pods: pods{a, c, failed("killed", 1, 137), b, done("twin", 1), failed("late", 1, 130)}},
		}, want: "a twin c", minutes: 1},
		"a violation is a result":         {stages: []stage{{completed: "0,2", failed: "1", pods: pods{a, c, failed("killed", 1, 137), failed("b", 1, 1)}}}, want: "a b c"},
		"retries are exhausted":           {stages: []stage{{completed: "0,2", failed: "1", pods: pods{a, c, failed("b", 1, 137)}}}, want: "a b c"},
		"a finished pod is gone":          {stages: []stage{{completed: "0-2", pods: pods{a, c, failed("killed", 1, 137)}}}, want: "a c"},
		"a pod goes after it was fetched": {stages: []stage{lastRuns, {completed: "0-2", pods: pods{c}}}, want: "a b c", minutes: 1},
		"a pod of another Job":            {stages: []stage{{completed: "0-2", pods: pods{a, b, {name: "other", index: 2, phase: "Succeeded", owner: "other"}}}}, want: "a b"},
		"a long slice":                    {stages: append(slices.Repeat([]stage{lastRuns}, 30), allDone), want: "a b c", minutes: 30},
		"pods that do not run": {stages: []stage{{completed: "0", pods: pods{
			a, {name: "b", index: 1, phase: "Running", terminating: true}, {name: "c", index: 2, phase: "Pending"},
		}}}, want: "a", minutes: 10},
		"the API server restarts": {stages: []stage{lastRuns, {err: errors.New("connection refused")}, allDone}, want: "a b c", minutes: 2},
		"the Job is deleted":      {stages: []stage{lastRuns, {err: &kube.StatusError{Code: http.StatusNotFound}}}, want: "a b", minutes: 1},
		"the Job is replaced":     {stages: []stage{lastRuns, {uid: "other", completed: "0-2"}}, want: "a b", minutes: 1},
		"a log is damaged":        {stages: []stage{{completed: "0-2", pods: pods{a, b, {name: "c", index: 2, phase: "Succeeded", log: "no logs"}}}}, want: "a b"},
		"a pod holds its results": {
			stages: []stage{{completed: "0,1", pods: pods{a, b, {name: "c", index: 2, phase: "Running", held: true}}}},
			want:   "a b c", commands: []string{"c send", "c release"},
		},
	}
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		x := cases[name]
		cluster := &fakeCluster{stages: x.stages}
		got, progress, took, err := cluster.fetch(t, t.TempDir())
		if err != nil || got != x.want || took/time.Minute != x.minutes || !slices.Equal(cluster.commands, x.commands) {
			t.Errorf("%s: pods %q after %v, commands %q, %v; want %q after %d minutes", name, got, took, cluster.commands, err, x.want, x.minutes)
		}
		messages.Check(t, name, progress)
	}

	parent := t.TempDir()
	for _, step := range []struct {
		stage stage
		want  string
	}{{stage{completed: "0-2", pods: pods{a}}, "a"}, {stage{completed: "0-2", pods: pods{done("twin", 0), c}}, "a c"}} {
		if got, _, _, err := (&fakeCluster{stages: []stage{step.stage}}).fetch(t, parent); got != step.want || err != nil {
			t.Errorf("fetching again: pods %q, %v; want %q", got, err, step.want)
		}
	}

	forbidden := &fakeCluster{stages: []stage{lastRuns}, logErr: &kube.StatusError{Code: http.StatusForbidden, Message: "forbidden"}}
	if _, _, took, err := forbidden.fetch(t, t.TempDir()); exit.Report(err, io.Discard) != exit.Usage || took > 0 {
		t.Errorf("without the permission to read logs: %v after %v", err, took)
	}
}

func TestHasIndex(t *testing.T) {
	for list, want := range map[string][]int{"": nil, "0": {1}, "1,3-5,9": {2, 4, 5, 6, 10}} {
		var got []int
		for i := range 12 {
			if hasIndex(list, results.Slice{Index: i + 1, Count: 12}) {
				got = append(got, i+1)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: slices %v, want %v", list, got, want)
		}
	}
}

// A slice with a missing file would be merged as if it had fewer trials.
func TestExtractsAllOrNothing(t *testing.T) {
	var whole, outside, omitted bytes.Buffer
	if err := writeWhole(&whole, fstest.MapFS{"s/a": {Data: []byte("a")}, "s/b": {Data: []byte("bb")}}); err != nil {
		t.Fatal(err)
	}
	if err := writeWhole(&omitted, fstest.MapFS{"s/a": {}, omittedFile: {Data: []byte("s/b")}}); err != nil {
		t.Fatal(err)
	}
	zipped := gzip.NewWriter(&outside)
	entries := tar.NewWriter(zipped)
	if err := errors.Join(entries.WriteHeader(&tar.Header{Name: "results/s/../../../a"}), entries.Close(), zipped.Close()); err != nil {
		t.Fatal(err)
	}
	damaged := [][]byte{outside.Bytes(), omitted.Bytes()}
	for n := range whole.Len() {
		damaged = append(damaged, whole.Bytes()[:n])
	}
	parent := t.TempDir()
	for i, archive := range damaged {
		err := extractDir(bytes.NewReader(archive), "s", parent)
		if left, _ := os.ReadDir(parent); err == nil || len(left) > 0 {
			t.Fatalf("archive %d: %v, and it left %v", i, err, left)
		}
	}
	err := extractDir(&whole, "s", parent)
	if b, _ := os.ReadFile(filepath.Join(parent, "s", "b")); err != nil || string(b) != "bb" {
		t.Errorf("%q, %v", b, err)
	}
}

func TestHold(t *testing.T) {
	results := fstest.MapFS{"samples": {Data: []byte("larger than 50 bytes in an archive")}}
	link := filepath.Join(t.TempDir(), "held")
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		if err := hold(t.Context(), &log, results, maxArchiveSize, link); err != nil || log.Len() > 0 {
			t.Errorf("small results: %v, %s", err, &log)
		}
		began := time.Now()
		time.AfterFunc(time.Hour, func() {
			if err := release(link); err != nil {
				t.Error(err)
			}
		})
		err := hold(t.Context(), &log, results, 50, link)
		if took := time.Since(began); err != nil || took.Round(time.Minute) != time.Hour || log.String() != heldLine+"\n" {
			t.Errorf("large results: %v after %v, %s", err, took, &log)
		}
	})
}
