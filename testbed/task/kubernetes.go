package main

import (
	"context"
	"os"
	"path/filepath"
)

// testOnKubernetes runs each part, which is a script testbed/kubernetes/test-PART, on a temporary cluster. The
// testbed runs the cluster in its own namespaces, and removes it at the end.
func testOnKubernetes(ctx context.Context, g goCommand, out string, parts []string) error {
	const testbedDir = "testbed/kubernetes"
	out, err := filepath.Abs(out)
	if err != nil {
		return err
	}
	bin, err := os.MkdirTemp("", "nines-kubernetes-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(bin)
	nines := filepath.Join(bin, "nines")
	if err := execute(command(ctx, g.args("build", "-o", nines, "./cmd/nines")...)); err != nil {
		return err
	}
	testbed := filepath.Join(bin, "testbed")
	if err := execute(command(ctx, g.args("build", "-C", testbedDir, "-o", testbed, ".")...)); err != nil {
		return err
	}
	for _, part := range parts {
		cmd := command(ctx, testbed, "-image", nines, "./test-"+part, nines, filepath.Join(out, part))
		cmd.Dir = testbedDir
		if err := execute(cmd); err != nil {
			return err
		}
	}
	return nil
}
