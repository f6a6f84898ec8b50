//go:build linux

package agent

import (
	"errors"
	"fmt"
	"sync"

	"nines/chaos"
)

// A faultTable holds the heal function of each injected fault, indexed by fault ID.
type faultTable[Harm any] struct {
	mu   sync.Mutex
	heal []func() Harm
}

func (w *faultTable[Harm]) add(heal func() Harm) (number int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.heal = append(w.heal, heal)
	return len(w.heal) - 1
}

func (w *faultTable[Harm]) end(number int, harm *Harm) error {
	w.mu.Lock()
	if number < 0 || number >= len(w.heal) {
		w.mu.Unlock()
		return fmt.Errorf("unknown fault %d", number)
	}
	heal := w.heal[number]
	w.mu.Unlock()
	*harm = heal()
	return nil
}

// A Link is a fault on a link from or to this machine's node.
type Link struct {
	From, To string
	chaos.LinkFault
}

var errNoLinks = errors.New("network faults are not enabled on this machine")

// HurtLink injects a fault into an outgoing link and returns the fault's ID.
func (a *Agent) HurtLink(l Link, number *int) error {
	if a.links == nil {
		return errNoLinks
	}
	heal, err := a.links.HurtLink(l.From, l.To, l.LinkFault)
	if err == nil {
		*number = a.linkFaults.add(heal)
	}
	return err
}

// Cut records that an incoming link is cut at its sender. See [relay.Relay.Cut].
func (a *Agent) Cut(l Link, number *int) error {
	if a.links == nil {
		return errNoLinks
	}
	join := a.links.Cut(l.From, l.To)
	*number = a.linkFaults.add(func() (none chaos.LinkHarm) { join(); return none })
	return nil
}

// Silence drops the packets of this machine's node and returns the fault's ID.
func (a *Agent) Silence(_ Link, number *int) error {
	if a.links == nil {
		return errNoLinks
	}
	heal, err := a.links.Silence()
	if err == nil {
		*number = a.linkFaults.add(func() (none chaos.LinkHarm) { heal(); return none })
	}
	return err
}

// HealLink ends a fault of HurtLink, Cut or Silence and returns its effect.
func (a *Agent) HealLink(number int, harm *chaos.LinkHarm) error {
	return a.linkFaults.end(number, harm)
}

// Disconnect resets the connections from this machine to a node and returns their number.
func (a *Agent) Disconnect(node string, broken *uint64) (err error) {
	if a.links == nil {
		return errNoLinks
	}
	*broken, err = a.links.Disconnect(node)
	return err
}

// A Disk is a fault on the disk of a node.
type Disk struct {
	Node string
	chaos.DiskFault
}

// HurtDisk injects a disk fault and returns its ID.
func (a *Agent) HurtDisk(d Disk, number *int) error {
	heal, err := a.nodes.HurtDisk(d.Node, d.DiskFault)
	if err == nil {
		*number = a.diskFaults.add(heal)
	}
	return err
}

// HealDisk ends a disk fault and returns its effect.
func (a *Agent) HealDisk(number int, harm *chaos.DiskHarm) error {
	return a.diskFaults.end(number, harm)
}

// A Quota is a limit on the CPU time of a node.
type Quota struct {
	Node string
	CPUs float64
}

// Throttle injects a throttle and returns its ID.
func (a *Agent) Throttle(q Quota, number *int) error {
	heal, err := a.nodes.Throttle(q.Node, q.CPUs)
	if err != nil {
		return err
	}
	*number = a.throttles.add(func() chaos.CPUUsage {
		usage, _ := heal() // it cannot fail on this machine
		return usage
	})
	return nil
}

// HealThrottle ends a throttle and returns what the node got.
func (a *Agent) HealThrottle(number int, usage *chaos.CPUUsage) error {
	return a.throttles.end(number, usage)
}
