package analysis

import (
	"crypto/sha256"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"nines/results"
)

// An UnsavedError means that a trial was analyzed, but its directory could not be written.
type UnsavedError struct {
	error
	Latency []byte // the content of latency.hlog
}

// Unwrap returns the error of the write.
func (e *UnsavedError) Unwrap() error { return e.error }

// Known returns the summary that [Trial] wrote, if it is up to date: the binary that the argument by identifies computed
// it from the records that dir has now, and it has not changed since.
func Known(dir, by string) (s Summary, ok bool) {
	stored, err := os.ReadFile(filepath.Join(dir, results.StampFile))
	if err != nil || by == "" {
		return Summary{}, false
	}
	records, err := results.Verify(dir)
	if err != nil {
		return Summary{}, false
	}
	facts, err := results.ReadFacts(dir)
	if err != nil {
		return Summary{}, false
	}
	if stamp, err := stampOf(dir, by, &facts, records); err != nil || stamp != string(stored) {
		return Summary{}, false
	}
	// Another build may have replaced the summary just before this one stamped it.
	if results.ReadTrialSummary(dir, &s) != nil || s.By != by {
		return Summary{}, false
	}
	return s, true
}

// save writes the files that derive from the given records.
func save(dir string, s *Summary, latency []byte, records []results.File) error {
	if err := results.WriteBytes(filepath.Join(dir, results.LatencyFile), latency); err != nil {
		return err
	}
	// Indentation would double the largest file of most trials.
	compact := func(w io.Writer) error { return jsonv2.MarshalWrite(w, s, json.DefaultOptionsV1()) }
	if err := results.WriteFile(filepath.Join(dir, results.TrialSummaryFile), compact); err != nil {
		return err
	}
	stamp, err := stampOf(dir, s.By, &s.Facts, records)
	if err != nil {
		return err
	}
	// It needs no fsync, because a stamp that is lost or cut only costs another analysis.
	return os.WriteFile(filepath.Join(dir, results.StampFile), []byte(stamp), 0o644)
}

// stampOf returns a digest of the derived files, and of all that they depend on. The times of files would not do, because
// copies and archives change them.
func stampOf(dir, by string, f *results.Facts, records []results.File) (string, error) {
	derived, err := results.Checksums(dir, results.TrialSummaryFile, results.LatencyFile)
	sum := sha256.New()
	fmt.Fprintln(sum, by, records, derived)
	for part := 1; results.IsLastPart(f) && part < results.PartNumber(f); part++ {
		earlier, _ := results.Verify(filepath.Join(dir, "..", results.PartName(results.TrialOfPart(f), part))) // its own analysis reports damage
		fmt.Fprintln(sum, earlier)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}
