package prober

import "nines/adapters/existing/refusal"

// warnOfDenial calls Config.OnDenial if that is due.
func (p *Prober) warnOfDenial() {
	if p.denied || p.OnDenial == nil {
		return
	}
	if err := refusal.DeniedStatus(p.Cluster); err != nil {
		p.denied = true
		p.OnDenial("warning: nines may miss changes of the leader, because " + err.Error())
	}
}
