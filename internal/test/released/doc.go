// Package released replays what users of each release do: command lines, input files and Go programs from that
// release's guides and examples, with the exit codes and the values that it gave.
//
// The files in testdata are frozen. If one fails, fix the product. Only a corrected wrong result justifies an
// edit, with the reason beside it.
package released
