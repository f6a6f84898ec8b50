package k8s

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"time"

	"nines/internal/sleep"
	"nines/results"
)

// indexVar is the environment variable in which Kubernetes passes the index of a pod, from 0.
const indexVar = "JOB_COMPLETION_INDEX"

// ownSlice returns the slice that this pod of an Indexed Job does.
func ownSlice(count int) (results.Slice, error) {
	index, err := strconv.Atoi(os.Getenv(indexVar))
	if err != nil || index < 0 || index >= count {
		return results.Slice{}, fmt.Errorf("%s is %q: want the index of a pod in an Indexed Job of %d completions", indexVar, os.Getenv(indexVar), count)
	}
	return results.Slice{Index: index + 1, Count: count}, nil
}

// sliceCommand returns the command line that does one slice of a command.
func sliceCommand(args []string, s results.Slice) []string {
	return slices.Insert(slices.Clone(args), 1, results.SliceFlag, s.String(), "--out", path.Join(resultsDir, dirOf(s)))
}

// dirOf returns the name of a slice's results directory, both in its pod and after it was fetched.
func dirOf(s results.Slice) string { return fmt.Sprintf("slice-%d", s.Index) }

// heldLink exists while a pod holds its results. It links to the binary of nines, whose path depends on the image.
const heldLink = "/tmp/nines-held"

// heldLine is the last line in the log of a pod that holds its results.
const heldLine = "The results are too large for the log. This pod waits until nines k8s merge has fetched them."

// hold keeps the pod running if its results are larger than maxSize, because a file can be read only from a running
// container. It creates the link, and returns after [release], or when ctx ends.
func hold(ctx context.Context, log io.Writer, results fs.FS, maxSize int, link string) error {
	if fits, err := fitsArchive(results, maxSize); fits || err != nil {
		return err
	}
	binary, err := os.Executable()
	if err != nil {
		return err
	}
	if err := os.Symlink(binary, link); err != nil {
		return err
	}
	fmt.Fprintln(log, heldLine)
	for sleep.For(ctx, time.Second) {
		if _, err := os.Lstat(link); err != nil {
			break
		}
	}
	return nil
}

// release ends the [hold] that created a link.
func release(link string) error {
	if _, err := os.Readlink(link); err != nil { // remove nothing else
		return err
	}
	return os.Remove(link)
}
