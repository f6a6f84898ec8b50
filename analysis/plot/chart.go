package plot

import (
	"bytes"
	"cmp"
	"fmt"
	"image/png"
	"regexp"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"

	"nines/internal/humanize"
)

// A Format specifies the size and style in which a chart is rendered.
type Format struct {
	Width  vg.Length
	Text   vg.Length // font size
	Headed bool      // standalone, with a title, a caption and a white background
	Narrow bool      // for a column of about 340 points: fewer ticks, short labels

	scale float64 // the size of a [Paper] figure relative to its layout; 0 for a screen
}

// The formats that reports use.
var (
	Page   = Format{Width: 720, Text: 10, Headed: true}
	Wide   = Format{Width: 720, Text: 10}
	Narrow = Format{Width: 340, Text: 11.5, Narrow: true}
)

// A Chart is a chart with its texts, which can be rendered in any [Format].
type Chart struct {
	Name    string // file name without extension: letters, digits and hyphens
	Title   string
	Caption string // explains how to read the chart
	Basis   string // states the sample size, confidence level and resolution
	Alt     string // alt text for screen readers

	keys   func(Format) []legendEntry
	unit   string // unit of the Y axis
	axes   axisNames
	height func(Format) vg.Length
	body   func(draw.Canvas, Format)
}

// axisNames say in a [Paper] figure what the title and the caption say elsewhere. Either may be empty.
type axisNames struct{ x, y string }

// A legendEntry is a label with its swatch.
type legendEntry struct {
	label string
	mark  func(draw.Canvas) // draws the swatch across the given canvas
}

// SVG renders the chart as a standalone SVG file, which needs no installed font.
func (c Chart) SVG(f Format) ([]byte, error) {
	raw, canvas, err := c.svg(f)
	if err != nil {
		return nil, err
	}
	raw = withFittedTexts(raw, canvas.texts, true)
	// Arial and Helvetica have the same metrics as the font of the layout.
	const family = `style="font-family:Liberation Sans`
	raw = bytes.ReplaceAll(raw, []byte(family), []byte(family+",Arial,Helvetica,sans-serif"))
	if f.printed() {
		size := fmt.Appendf(nil, `<svg width="%.5gpt" height="%.5gpt"`, f.scale*f.Width.Points(), f.scale*c.totalHeight(f).Points())
		raw = svgSize.ReplaceAllLiteral(raw, size)
	}
	return raw, nil
}

var svgSize = regexp.MustCompile(`<svg width="[^"]*" height="[^"]*"`)

func (c Chart) svg(f Format) ([]byte, *recordingCanvas, error) {
	canvas := &recordingCanvas{Canvas: vgsvg.New(f.Width, c.totalHeight(f))}
	dc := draw.New(canvas)
	if f.Headed || f.printed() { // unlike a bitmap, an SVG starts out transparent
		dc.SetColor(paper.solid())
		dc.Fill(dc.Rectangle.Path())
	}
	c.paint(dc, f)
	var b bytes.Buffer
	if _, err := canvas.WriteTo(&b); err != nil {
		return nil, nil, fmt.Errorf("draw chart %s as SVG: %w", c.Name, err)
	}
	return b.Bytes(), canvas, nil
}

// PNG renders the chart as a PNG image at 160 dpi.
func (c Chart) PNG(f Format) ([]byte, error) {
	canvas := newBitmapCanvas(f.Width, c.totalHeight(f))
	c.paint(draw.NewCanvas(builtInGlyphs{canvas}, canvas.width, canvas.height), f)
	var b bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestSpeed}
	if err := encoder.Encode(&b, paletted(canvas.pixels)); err != nil {
		return nil, fmt.Errorf("draw chart %s as PNG: %w", c.Name, err)
	}
	return b.Bytes(), nil
}

func (c Chart) totalHeight(f Format) vg.Length {
	h := c.height(f) + c.legendHeight(f) + c.footer(f).height() + 2*f.margin()
	if f.Headed {
		h += f.length(2.2) + f.length(1.5)*vg.Length(len(c.captionLines(f)))
	}
	return h
}

// margin returns the width of the empty border around a chart.
func (f Format) margin() vg.Length {
	if f.Headed {
		return f.length(1.2)
	}
	return f.length(0.3)
}

// paint draws the title, caption and legend from the top down, and the body in the remaining space.
func (c Chart) paint(dc draw.Canvas, f Format) {
	m := f.margin()
	dc.Canvas = sheet{dc.Canvas, f}
	dc = draw.Crop(dc, m, -m, m, -m)
	if f.Headed {
		dc.Max.Y -= f.length(1.2)
		drawText(dc, textStyle(ink, f.length(1.35), font.WeightBold), vg.Point{X: dc.Min.X, Y: dc.Max.Y}, c.Title)
		dc.Max.Y -= f.length(0.4)
		for _, line := range c.captionLines(f) {
			dc.Max.Y -= f.length(1.35)
			drawText(dc, textStyle(muted, f.Text, font.WeightNormal), vg.Point{X: dc.Min.X, Y: dc.Max.Y}, line)
		}
		dc.Max.Y -= f.length(0.6)
	}
	c.legend(&dc, f, true)
	footer := c.footer(f)
	dc.Min.Y += footer.height()
	footer.draw(dc, vg.Point{X: dc.Center().X, Y: dc.Min.Y - f.length(0.2)})
	c.body(dc, f)
}

// footer names the X axis of a printed figure.
func (c Chart) footer(f Format) textBlock {
	if !f.printed() {
		return textBlock{}
	}
	return wrap(aligned(textStyle(ink, f.Text, font.WeightNormal), draw.XCenter), f.Width-2*f.margin(), c.axes.x)
}

func (c Chart) captionLines(f Format) []string {
	words := strings.Fields(c.Caption + " " + c.Basis)
	if len(words) == 0 {
		return nil
	}
	style := textStyle(muted, f.Text, font.WeightNormal)
	return humanize.WrapWords(words, "", func(line string) bool { return style.Width(line) <= f.Width-2*f.margin() })
}

func (c Chart) legendHeight(f Format) vg.Length {
	dc := draw.Canvas{Max: vg.Point{X: f.Width - 2*f.margin()}}
	c.legend(&dc, f, false)
	return -dc.Max.Y
}

// legend lays out the unit and the legend entries in rows at the top of dc, and shrinks dc by their
// height. If visible is false, it draws nothing.
func (c Chart) legend(dc *draw.Canvas, f Format, visible bool) {
	var keys []legendEntry
	if c.keys != nil {
		keys = c.keys(f)
	}
	if f.printed() && (c.unit != "" || c.axes.y != "") { // the name of the Y axis goes below the keys, next to its axis
		Chart{keys: c.keys}.legend(dc, f, visible)
		name := wrap(textStyle(ink, f.Text, font.WeightNormal), dc.Size().X, cmp.Or(c.axes.y, c.unit))
		if visible {
			name.draw(*dc, vg.Point{X: dc.Min.X, Y: dc.Max.Y})
		}
		dc.Max.Y -= name.height() + f.length(0.3)
		return
	}
	if c.unit == "" && len(keys) == 0 {
		return
	}
	style := textStyle(ink, f.Text, font.WeightNormal)
	quiet := textStyle(muted, f.Text, font.WeightNormal)
	rowHeight, swatch, space := f.length(1.5), f.length(1.9), f.length(1.3)
	if f.printed() { // a swatch must be long enough for a pattern of dashes
		rowHeight, swatch, space = f.length(1.3), f.length(3), f.length(0.9)
		style.Font.Size *= 0.95
	}
	x, y := dc.Min.X, dc.Max.Y-f.length(1.1)
	if c.unit != "" {
		if visible {
			drawText(*dc, quiet, vg.Point{X: x, Y: y}, c.unit)
		}
		x += quiet.Width(c.unit) + space
	}
	for _, k := range keys {
		label := wrap(style, dc.Size().X-swatch-f.length(0.4), k.label)
		w := swatch + f.length(0.4) + label.width()
		if x > dc.Min.X && (x+w > dc.Max.X || len(label.lines) > 1) {
			x, y = dc.Min.X, y-rowHeight
		}
		if visible {
			k.mark(draw.Canvas{Canvas: dc.Canvas,
				Min: vg.Point{X: x, Y: y - f.length(0.1)}, Max: vg.Point{X: x + swatch, Y: y + f.length(0.75)}})
			label.draw(*dc, vg.Point{X: x + swatch + f.length(0.4), Y: y + label.ascent()})
		}
		x += w + space
		if len(label.lines) > 1 {
			x, y = dc.Max.X, y-label.height()+label.leading()
		}
	}
	dc.Max.Y = y - f.length(0.7)
}

// lineKey returns a legend entry whose swatch is a line.
func lineKey(label string, style draw.LineStyle) legendEntry {
	return legendEntry{label, func(c draw.Canvas) { c.StrokeLine2(style, c.Min.X, c.Center().Y, c.Max.X, c.Center().Y) }}
}

func glyphKey(label string, style draw.GlyphStyle) legendEntry {
	return legendEntry{label, func(c draw.Canvas) { c.DrawGlyphNoClip(style, c.Center()) }}
}

func (s System) key() legendEntry {
	return legendEntry{s.label(), func(c draw.Canvas) {
		at := c.Center()
		if sheetOf(c).printed() { // in the middle, the glyph would hide the dashes
			at.X = c.Max.X - 3.5
		}
		c.StrokeLine2(s.lineOn(c, stroke(s.tint(), 1, 1.8)), c.Min.X, c.Center().Y, c.Max.X, c.Center().Y)
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: s.tint().solid(), Radius: 2.6, Shape: s.glyph()}, at)
	}}
}

// systemKeys returns the legend entries of systems, or of curves that embed one.
func systemKeys[T interface{ key() legendEntry }](systems []T) (keys []legendEntry) {
	for _, s := range systems {
		keys = append(keys, s.key())
	}
	return keys
}

func areaKey(label string, t tint, alpha float64) legendEntry {
	return legendEntry{label, func(c draw.Canvas) {
		c.SetColor(t.alpha(alpha))
		c.Fill(box(c.Min.X, c.Min.Y, c.Max.X, c.Max.Y))
	}}
}
