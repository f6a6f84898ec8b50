package plot

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"image"

	"github.com/klauspost/compress/zlib"
)

// encodePNG encodes an opaque image. In a chart, most of each row equals the row above, so the Up filter
// suits all rows. The standard library tries five filters on every row, and its compressor is slow on the
// long runs of zeros that remain. Each of those takes as long as drawing the chart.
func encodePNG(img *image.RGBA) ([]byte, error) {
	const filterUp = 2
	size := img.Bounds().Size()
	var out, rows bytes.Buffer
	zip, err := zlib.NewWriterLevel(&rows, zlib.BestSpeed)
	if err != nil {
		return nil, fmt.Errorf("begin to compress: %w", err)
	}
	above := make([]byte, 4*size.X)
	row := make([]byte, 1+3*size.X)
	row[0] = filterUp
	for y := range size.Y {
		pixels := img.Pix[y*img.Stride : y*img.Stride+4*size.X]
		subtract(row[1:], pixels, above)
		if _, err := zip.Write(row); err != nil {
			return nil, fmt.Errorf("compress: %w", err)
		}
		above = pixels
	}
	if err := zip.Close(); err != nil {
		return nil, fmt.Errorf("compress: %w", err)
	}
	out.WriteString("\x89PNG\r\n\x1a\n")
	head := binary.BigEndian.AppendUint32(nil, uint32(size.X))
	head = binary.BigEndian.AppendUint32(head, uint32(size.Y))
	chunk(&out, "IHDR", append(head, 8, 2, 0, 0, 0)) // bit depth 8, colour type RGB
	chunk(&out, "IDAT", rows.Bytes())
	chunk(&out, "IEND", nil)
	return out.Bytes(), nil
}

// subtract stores the difference of two rows of RGBA pixels as RGB. It skips the blocks that are equal.
func subtract(rgb, pixels, above []byte) {
	const block = 128 // bytes
	clear(rgb)
	for from := 0; from < len(pixels); from += block {
		to := min(from+block, len(pixels))
		if bytes.Equal(pixels[from:to], above[from:to]) {
			continue
		}
		for x := from; x < to; x += 4 {
			at := x / 4 * 3
			rgb[at] = pixels[x] - above[x]
			rgb[at+1] = pixels[x+1] - above[x+1]
			rgb[at+2] = pixels[x+2] - above[x+2]
		}
	}
}

func chunk(out *bytes.Buffer, name string, data []byte) {
	out.Write(binary.BigEndian.AppendUint32(nil, uint32(len(data))))
	from := out.Len()
	out.WriteString(name)
	out.Write(data)
	out.Write(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(out.Bytes()[from:])))
}
