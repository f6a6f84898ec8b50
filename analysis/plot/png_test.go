package plot

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"testing"
)

// The standard PNG decoder reads back exactly the pixels that were encoded.
func TestEncodePNG(t *testing.T) {
	for name, c := range map[string]struct {
		width, height int
		at            func(x, y int) color.RGBA
	}{
		"one pixel": {1, 1, func(int, int) color.RGBA { return color.RGBA{A: 255} }},
		"no runs":   {37, 11, func(x, y int) color.RGBA { return color.RGBA{uint8(x * 7), uint8(y * 23), uint8(x * y), 255} }},
		"white":     {1600, 3, func(int, int) color.RGBA { return color.RGBA{255, 255, 255, 255} }},
		"runs of every length": {200, 200, func(x, y int) color.RGBA {
			if x < y {
				return color.RGBA{uint8(y), 200, uint8(3 * y), 255}
			}
			return color.RGBA{9, 9, 9, 255}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			img := image.NewRGBA(image.Rect(0, 0, c.width, c.height))
			for x := range c.width {
				for y := range c.height {
					img.SetRGBA(x, y, c.at(x, y))
				}
			}
			data, err := encodePNG(img)
			if err != nil {
				t.Fatal(err)
			}
			got, err := png.Decode(bytes.NewReader(data))
			if err != nil {
				t.Fatal(err)
			}
			if got.Bounds() != img.Bounds() || !bytes.Equal(got.(*image.RGBA).Pix, img.Pix) {
				t.Error("the decoded image differs")
			}
		})
	}
}
