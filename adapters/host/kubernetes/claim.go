package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"nines/adapters/host/kube"
)

// startedBy is the annotation of a Job that names the pod that claimed it.
const startedBy = "nines/started-by"

// ClaimJob succeeds at most once for each Job, so that a restarted or replaced pod does not repeat the
// Job's work. It records the caller's pod in an annotation, and needs get and patch on that Job.
func (c *Cluster) ClaimJob(ctx context.Context, name, pod string) error {
	for {
		var job struct {
			Metadata struct {
				ResourceVersion, DeletionTimestamp string
				Annotations                        map[string]string
			}
		}
		if err := c.api.Get(ctx, kube.Jobs, name, nil, &job); err != nil {
			return err
		}
		if first, claimed := job.Metadata.Annotations[startedBy]; claimed {
			return fmt.Errorf("pod %s has already started this Job: to run it again, delete the Job and create it again", first)
		}
		if job.Metadata.DeletionTimestamp != "" {
			return errors.New("the Job is being deleted")
		}
		// With the resource version, the patch fails if anything has changed the Job since it was read.
		err := c.api.Merge(ctx, kube.Jobs, name, kube.Object{
			"metadata": kube.Object{"resourceVersion": job.Metadata.ResourceVersion, "annotations": kube.Object{startedBy: pod}},
		})
		if status := (*kube.StatusError)(nil); !errors.As(err, &status) || status.Code != http.StatusConflict {
			return err
		}
	}
}
