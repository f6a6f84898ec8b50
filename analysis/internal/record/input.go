package record

import (
	"path/filepath"

	"nines/bench"
	"nines/results"
)

// Input is the recorded data of one trial.
type Input struct {
	Facts   results.Facts
	Samples []bench.Sample // in any order
	Txns    []bench.TxnRecord
	Faults  []bench.Interval
	Events  []bench.Event

	Thinned *Thinned // set if Samples are a sample of a long trial

	packed *packed // if set, it takes the place of Samples
}

// Read reads the files of a trial.
func Read(dir string) (Input, error) {
	r, err := results.ReadTrial(dir)
	if err != nil {
		return Input{}, err
	}
	samples, err := results.ReadSamples(filepath.Join(dir, results.SamplesFile))
	if err != nil {
		return Input{}, err
	}
	in := Input{Facts: r.Facts, Samples: samples, Faults: r.Faults, Events: r.Events}
	if !r.Facts.Txns {
		return in, nil
	}
	for txn, err := range results.ReadTxns(filepath.Join(dir, results.TxnsFile)) {
		if err != nil {
			return Input{}, err
		}
		in.Txns = append(in.Txns, txn)
	}
	return in, nil
}
