package scorecard

import "nines/bench/run/assembly"

// Validate checks the flags without regard to this machine, and returns the trials that are known in advance.
func (c *Command) Validate() (trials []assembly.Trial, err error) {
	plans, err := c.Plans()
	if err != nil {
		return nil, err
	}
	for _, p := range plans {
		steps, err := p.pending()
		if err != nil {
			return nil, err
		}
		for _, step := range steps {
			trials = append(trials, step.Trials...)
		}
	}
	return trials, nil
}
