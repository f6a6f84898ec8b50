// Package report runs the steps of a make target, and summarizes them on one screen: where the CPU time went,
// which tests did not run, and each failed test with its assertion.
//
// A step is one command. If it is go test -json, its results are printed as go test prints them without -v.
package report
