package main

import (
	"context"
	"fmt"
	"os"
	"strings"
)

// fuzz runs the fuzz targets one after another, because go test fuzzes only one at a time.
func fuzz(ctx context.Context, g goCommand, duration string) error {
	files, err := readTestFiles(os.DirFS("."))
	if err != nil {
		return err
	}
	var failed []string
	for _, f := range files {
		for _, target := range f.functions("Fuzz") {
			fmt.Printf("\n== fuzz: %s %s\n", f.pkg, target)
			err := command(ctx, g.args("test", "-run=^$", "-fuzz=^"+target+"$", "-fuzztime="+duration, f.pkg)...).Run()
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err != nil {
				failed = append(failed, f.pkg+" "+target)
			}
		}
	}
	if len(failed) > 0 {
		return fmt.Errorf("these fuzz targets failed: %s", strings.Join(failed, ", "))
	}
	return nil
}
