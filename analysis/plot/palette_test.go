package plot

import (
	"image"
	"image/color"
	"testing"
)

func TestPalettedKeepsColours(t *testing.T) {
	background, mark := color.RGBA{255, 255, 255, 255}, color.RGBA{213, 94, 0, 255}
	for _, c := range []struct {
		name      string
		blends    int
		tolerance uint8
	}{{"few colours", 200, 0}, {"more blends than entries", 1024, 4}} {
		src := image.NewRGBA(image.Rect(0, 0, 1100, 8))
		for y := range src.Rect.Dy() {
			for x := range src.Rect.Dx() {
				src.SetRGBA(x, y, background)
				if shade := uint8(x); x < c.blends && y < 3 {
					src.SetRGBA(x, y, color.RGBA{shade, shade, shade / uint8(1+x/256), 255})
				}
			}
		}
		src.SetRGBA(1099, 7, mark) // the rarest colour
		got := paletted(src)
		if len(got.Palette) > 256 || got.At(0, 7) != background || got.At(1099, 7) != mark {
			t.Errorf("%s: %d colours, background %v, mark %v", c.name, len(got.Palette), got.At(0, 7), got.At(1099, 7))
		}
		for x := range c.blends {
			if d := difference(got.At(x, 0).(color.RGBA), src.RGBAAt(x, 0)); d > c.tolerance {
				t.Fatalf("%s: %v became %v", c.name, src.At(x, 0), got.At(x, 0))
			}
		}
	}
}
