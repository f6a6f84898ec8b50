package k8s

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/adapters/host/kube"
	"nines/cmd/internal/exit"
	"nines/results"
)

// requestTimeout bounds a request to the API server. It leaves time to sign in, and to read a whole log.
const requestTimeout = 5 * time.Minute

// What Kubernetes records on the pods of an Indexed Job.
const (
	uidLabel        = "batch.kubernetes.io/controller-uid"
	indexAnnotation = "batch.kubernetes.io/job-completion-index"
)

// A snapshot is a Job and its pods at one time.
type snapshot struct {
	Metadata struct {
		UID    string
		Labels map[string]string
	}
	Spec struct {
		CompletionMode string
		Completions    int
	}
	Status struct {
		CompletedIndexes, FailedIndexes string
		Conditions                      []struct{ Type, Status string }
	}
	pods []*kube.Pod // the newest first
}

// observe reads the Job before its pods, so that every pod that the Job counts as ended is seen as ended.
func observe(ctx context.Context, cluster cluster, name string) (*snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	job := new(snapshot)
	if err := cluster.Get(ctx, kube.Jobs, name, nil, job); err != nil {
		return nil, err
	}
	var list struct{ Items []*kube.Pod }
	if err := cluster.Get(ctx, kube.Pods, "", url.Values{"labelSelector": {uidLabel + "=" + job.Metadata.UID}}, &list); err != nil {
		return nil, err
	}
	job.pods = slices.DeleteFunc(list.Items, func(p *kube.Pod) bool { return p.Controller().UID != job.Metadata.UID })
	slices.SortStableFunc(job.pods, func(a, b *kube.Pod) int { return b.Metadata.CreationTimestamp.Compare(a.Metadata.CreationTimestamp) })
	return job, nil
}

// hasSlices reports whether nines k8s job --slices printed the Job.
func (j *snapshot) hasSlices() bool {
	return j.Metadata.Labels[jobLabel] != "" && j.Spec.CompletionMode == "Indexed" && j.Spec.Completions > 0
}

func (j *snapshot) podsOf(s results.Slice) []*kube.Pod {
	index := strconv.Itoa(s.Index - 1)
	return slices.DeleteFunc(slices.Clone(j.pods), func(p *kube.Pod) bool { return p.Metadata.Annotations[indexAnnotation] != index })
}

// finished reports whether Kubernetes will start no further pod for a slice.
func (j *snapshot) finished(s results.Slice) bool {
	for _, c := range j.Status.Conditions {
		if c.Status == "True" && (c.Type == "Complete" || c.Type == "Failed") {
			return true
		}
	}
	return hasIndex(j.Status.CompletedIndexes, s) || hasIndex(j.Status.FailedIndexes, s)
}

// counted returns the one pod whose results stand for a finished slice, or nil if it no longer exists.
func (j *snapshot) counted(s results.Slice) *kube.Pod {
	succeeded := hasIndex(j.Status.CompletedIndexes, s)
	for _, p := range j.podsOf(s) {
		if p.Ended() && p.Succeeded() == succeeded {
			return p
		}
	}
	return nil
}

// whyIdle returns why no pod works on an unfinished slice, or "" if that needs no explanation yet.
func (j *snapshot) whyIdle(s results.Slice) string {
	pods := j.podsOf(s)
	if len(pods) == 0 {
		return "it has no pod, and the Job's events may say why"
	}
	p := pods[0]
	if p.Terminating() {
		return fmt.Sprintf("pod %s is terminating on node %s", p.Metadata.Name, p.Spec.NodeName)
	}
	if code, details := p.Exit(mainContainer); code >= 0 && !isVerdict(code) {
		return describeExit(p, code, details)
	}
	if reason, _ := p.WaitingReason(); reason != "" {
		return fmt.Sprintf("pod %s has not started: %s", p.Metadata.Name, reason)
	}
	return ""
}

// isVerdict reports whether an exit code is that of a command that did all its work.
func isVerdict(code int) bool {
	return code == exit.OK || code == exit.Violation || code == exit.Invalid
}

func describeExit(p *kube.Pod, code int, details string) string {
	return fmt.Sprintf("pod %s exited with code %d: %s", p.Metadata.Name, code, details)
}

// hasIndex reports whether a list of indexes from 0, such as 1,3-5, has that of a slice.
func hasIndex(list string, s results.Slice) bool {
	for interval := range strings.SplitSeq(list, ",") {
		from, to, _ := strings.Cut(interval, "-")
		first, err := strconv.Atoi(from)
		last, _ := strconv.Atoi(to) // 0 for a single index
		if err == nil && first < s.Index && s.Index-1 <= max(first, last) {
			return true
		}
	}
	return false
}
