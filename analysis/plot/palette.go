package plot

import (
	"cmp"
	"encoding/binary"
	"image"
	"image/color"
	"maps"
	"slices"
)

// paletted reduces an opaque image to at most 256 colours. PNG then stores one byte for each pixel and filters no rows,
// which is several times faster to encode, and smaller. A chart has few colours apart from the blends at its edges.
func paletted(src *image.RGBA) *image.Paletted {
	area := map[color.RGBA]int{}
	eachRun(src, func(c color.RGBA, from, to int) { area[c] += to - from })
	colours := slices.SortedFunc(maps.Keys(area), func(a, b color.RGBA) int {
		return cmp.Or(area[b]-area[a], cmp.Compare(a.R, b.R), cmp.Compare(a.G, b.G), cmp.Compare(a.B, b.B))
	})
	palette, index := choosePalette(colours)
	dst := image.NewPaletted(src.Rect, nil)
	for _, c := range palette {
		dst.Palette = append(dst.Palette, c)
	}
	eachRun(src, func(c color.RGBA, from, to int) {
		run, i := dst.Pix[from:to], index[c]
		for k := range run {
			run[k] = i
		}
	})
	return dst
}

// eachRun calls visit for each run of pixels that have the same colour.
func eachRun(img *image.RGBA, visit func(c color.RGBA, from, to int)) {
	for rest, from := img.Pix, 0; len(rest) >= 4; {
		first, n := binary.LittleEndian.Uint32(rest), 4
		for n+4 <= len(rest) && binary.LittleEndian.Uint32(rest[n:]) == first {
			n += 4
		}
		visit(color.RGBA{rest[0], rest[1], rest[2], rest[3]}, from, from+n/4)
		rest, from = rest[n:], from+n/4
	}
}

// choosePalette takes colours in order of priority. A colour shares the entry of an earlier one only if they differ by at most a
// tolerance, which is as low as the size of a palette allows. So even the colour of a single small mark is kept.
func choosePalette(colours []color.RGBA) (palette []color.RGBA, index map[color.RGBA]uint8) {
	const size = 256
	index = make(map[color.RGBA]uint8, len(colours))
tolerances:
	for tolerance := uint8(0); ; tolerance += 1 + tolerance/4 {
		palette = palette[:0]
		for _, c := range colours {
			i := slices.IndexFunc(palette, func(p color.RGBA) bool { return difference(c, p) <= tolerance })
			if i < 0 {
				if i, palette = len(palette), append(palette, c); i == size {
					continue tolerances
				}
			}
			index[c] = uint8(i)
		}
		return palette, index
	}
}

// difference returns the largest difference in any channel.
func difference(a, b color.RGBA) uint8 {
	return max(max(a.R, b.R)-min(a.R, b.R), max(a.G, b.G)-min(a.G, b.G), max(a.B, b.B)-min(a.B, b.B))
}
