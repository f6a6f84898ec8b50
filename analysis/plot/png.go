package plot

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
)

// encodePNG encodes an opaque image. In a chart, most of each row equals the row above, so the Up filter
// suits all rows and leaves long runs of equal pixels. The standard library tries five filters on every
// row and searches every byte for matches, which takes several times as long as drawing the chart.
func encodePNG(img *image.RGBA) []byte {
	const filterUp = 2
	size := img.Bounds().Size()
	rows := newRunCompressor()
	above := make([]byte, 4*size.X)
	for y := range size.Y {
		pixels := img.Pix[y*img.Stride : y*img.Stride+4*size.X]
		rows.writeByte(filterUp)
		for x := 0; x < len(pixels); {
			change, n := nextRun(pixels[x:], above[x:])
			rows.writeRun(change, n)
			x += 4 * n
		}
		above = pixels
	}
	var out bytes.Buffer
	out.WriteString("\x89PNG\r\n\x1a\n")
	head := binary.BigEndian.AppendUint32(nil, uint32(size.X))
	head = binary.BigEndian.AppendUint32(head, uint32(size.Y))
	chunk(&out, "IHDR", append(head, 8, 2, 0, 0, 0)) // bit depth 8, colour type RGB
	chunk(&out, "IDAT", rows.finish())
	chunk(&out, "IEND", nil)
	return out.Bytes()
}

// nextRun returns the difference between the first pixel and the one above it, and the number of
// consecutive pixels with that difference.
func nextRun(pixels, above []byte) (change [3]byte, n int) {
	const block = 128 // bytes that are compared at once
	change = difference(pixels, above)
	x := 0
	if change == [3]byte{} {
		for x+block <= len(pixels) && bytes.Equal(pixels[x:x+block], above[x:x+block]) {
			x += block
		}
	}
	for x < len(pixels) && difference(pixels[x:], above[x:]) == change {
		x += 4
	}
	return change, x / 4
}

func difference(pixel, above []byte) [3]byte {
	return [3]byte{pixel[0] - above[0], pixel[1] - above[1], pixel[2] - above[2]}
}

func chunk(out *bytes.Buffer, name string, data []byte) {
	out.Write(binary.BigEndian.AppendUint32(nil, uint32(len(data))))
	from := out.Len()
	out.WriteString(name)
	out.Write(data)
	out.Write(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(out.Bytes()[from:])))
}
