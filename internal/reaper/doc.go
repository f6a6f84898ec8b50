// Package reaper removes a temporary directory if this process is killed.
package reaper
