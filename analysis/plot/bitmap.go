package plot

import (
	"image"
	"image/color"
	"math"

	"golang.org/x/image/math/fixed"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/vgimg"
)

const pngDPI = 160

// A bitmapCanvas draws the same pixels as a vgimg canvas, as long as text is not rotated or otherwise
// transformed. It blends glyphs directly, whereas vgimg resamples each one, which takes ten times as long.
type bitmapCanvas struct {
	*vgimg.Canvas
	pixels        *image.RGBA
	width, height vg.Length
	colour        color.Color
}

func newBitmapCanvas(width, height vg.Length) *bitmapCanvas {
	dots := func(l vg.Length) int { return int(l/vg.Inch*pngDPI + 0.5) }
	// vgimg draws on an RGBA copy of the image that it is given, so all rows of that image can share memory.
	blank := &image.RGBA{Pix: make([]byte, 4*dots(width)), Rect: image.Rect(0, 0, dots(width), dots(height))}
	canvas := vgimg.NewWith(vgimg.UseImage(blank), vgimg.UseDPI(pngDPI))
	return &bitmapCanvas{Canvas: canvas, pixels: canvas.Image().(*image.RGBA), width: width, height: height, colour: color.Black}
}

// Size implements [vg.CanvasSizer]. It is not rounded to whole pixels.
func (c *bitmapCanvas) Size() (width, height vg.Length) { return c.width, c.height }

// SetColor implements [vg.Canvas].
func (c *bitmapCanvas) SetColor(colour color.Color) {
	c.colour = colour
	c.Canvas.SetColor(colour)
}

// FillString implements [vg.Canvas].
func (c *bitmapCanvas) FillString(in font.Face, at vg.Point, text string) {
	face := in.FontFace(pngDPI)
	defer face.Close()
	dot := fixed.Point26_6{
		X: fixed.Int26_6(math.Round(at.X.Dots(pngDPI) * 64)),
		Y: fixed.Int26_6(math.Round((c.height.Dots(pngDPI) - at.Y.Dots(pngDPI)) * 64)),
	}
	previous := noRune
	for _, r := range text {
		dot.X += spacingOf(in.Face, previous, r).kerning
		area, mask, _, advance, ok := face.Glyph(dot, r)
		if !ok {
			continue
		}
		c.blend(area, mask.(*image.Alpha))
		dot.X += advance
		previous = r
	}
}

// blend paints the current colour through a mask that covers the area, with the rounding of vgimg.
func (c *bitmapCanvas) blend(area image.Rectangle, mask *image.Alpha) {
	const opaque = 0xffff
	r, g, b, a := c.colour.RGBA()
	visible := area.Intersect(c.pixels.Rect)
	for y := visible.Min.Y; y < visible.Max.Y; y++ {
		for x := visible.Min.X; x < visible.Max.X; x++ {
			cover := uint32(mask.Pix[mask.PixOffset(x-area.Min.X, y-area.Min.Y)]) * 0x101
			if cover == 0 {
				continue
			}
			kept := opaque - a*cover/opaque
			pixel := c.pixels.Pix[c.pixels.PixOffset(x, y):]
			for i, channel := range [...]uint32{r, g, b, a} {
				pixel[i] = uint8((uint32(pixel[i])*0x101*kept/opaque + channel*cover/opaque) >> 8)
			}
		}
	}
}
