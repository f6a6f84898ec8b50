//go:build !linux

package capacity

// detect assumes a large machine, which still rules out the most extreme scenarios.
func (m *Machine) detect(string) {
	m.limitMemory(256<<30, "assumed, because nines reads the real limit only on Linux")
}

func residentMemory(int) float64 { return 0 }
