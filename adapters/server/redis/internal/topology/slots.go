package topology

import "strings"

// Slots is the number of hash slots.
const Slots = 16384

// Slot returns the hash slot of a key: the CRC-16/XMODEM of its hash tag, or of the whole key if it has none.
func Slot(key string) int {
	if _, rest, ok := strings.Cut(key, "{"); ok {
		if tag, _, ok := strings.Cut(rest, "}"); ok && tag != "" {
			key = tag
		}
	}
	var crc uint16
	for i := range len(key) {
		x := crc>>8 ^ uint16(key[i])
		x ^= x >> 4
		crc = crc<<8 ^ x<<12 ^ x<<5 ^ x
	}
	return int(crc % Slots)
}
