package plot

import (
	"bytes"
	"fmt"
	"html"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"

	"nines/analysis"
)

// A timeRegion is an area of a chart whose X axis is the time of one trial. The page's script uses it to
// map the pointer position to an instant.
type timeRegion struct {
	vg.Rectangle
	trial    string
	from, to float64 // trial time, in seconds
}

// A recordingCanvas is an SVG canvas that records time regions and texts.
type recordingCanvas struct {
	*vgsvg.Canvas
	regions []timeRegion
	texts   []drawnText // in drawing order
}

// FillString implements [vg.Canvas].
func (f *recordingCanvas) FillString(in font.Face, at vg.Point, text string) {
	f.texts = append(f.texts, drawnText{in, at, text})
	f.Canvas.FillString(in, at, text)
}

// addTimeRegion records that an area shows the given period of a trial. It does nothing unless c draws
// on a recordingCanvas.
func addTimeRegion(c draw.Canvas, area vg.Rectangle, t *analysis.Summary, from, to float64) {
	if svg, ok := sheetOf(c).Canvas.(*recordingCanvas); ok {
		svg.regions = append(svg.regions, timeRegion{area, t.Facts.Trial, from, to})
	}
}

// write appends the region as an SVG rect. high is the height of the drawing, which is needed because
// the Y axis of SVG points down.
func (f *timeRegion) write(b *bytes.Buffer, high vg.Length) {
	size := f.Size()
	fmt.Fprintf(b, `<rect class="face" x="%.4g" y="%.4g" width="%.4g" height="%.4g" data-trial="%s" data-from="%.6g" data-to="%.6g"/>`,
		f.Min.X.Points(), (high - f.Max.Y).Points(), size.X.Points(), size.Y.Points(), html.EscapeString(sanitize(f.trial)), f.from, f.to)
}
