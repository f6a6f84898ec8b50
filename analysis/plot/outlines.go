package plot

import (
	"bytes"
	"fmt"
	"regexp"

	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
)

// A drawnText is one text element of an SVG drawing.
type drawnText struct {
	in   font.Face
	at   vg.Point
	text string
}

// needsViewersFont reports whether the built-in font lacks one of the characters.
func (t drawnText) needsViewersFont() bool { return firstMissing(t.in, t.text) >= 0 }

// withFittedTexts keeps the text elements of a drawing within their layout, whichever fonts the viewer has.
//
// Each gets a textLength attribute, which is enough for a browser. Other viewers, such as librsvg, ignore that attribute
// and embedded fonts. So if outlined is set, the characters are drawn as paths, and the element stays invisible above
// them, where it can be searched and selected.
func withFittedTexts(drawing []byte, texts []drawnText, outlined bool) []byte {
	parts := bytes.Split(drawing, []byte("<text "))
	if len(parts) != len(texts)+1 {
		return drawing
	}
	var out bytes.Buffer
	var glyphs glyphOutlines
	out.Write(parts[0])
	for i, rest := range parts[1:] {
		t := texts[i]
		var attributes string
		if t.text != "" && !t.needsViewersFont() {
			attributes = fmt.Sprintf(`textLength="%.4g" lengthAdjust="spacingAndGlyphs" `, textWidth(t.in, t.text).Points())
		}
		if attributes != "" && outlined {
			tag, _, _ := bytes.Cut(rest, []byte(">"))
			glyphs.draw(&out, t, textFill.Find(tag))
			attributes += `fill-opacity="0" `
		}
		out.WriteString("<text " + attributes)
		out.Write(rest)
	}
	return out.Bytes()
}

// textFill finds nothing in the style of black text.
var textFill = regexp.MustCompile(`fill:#[0-9A-F]{6}`)

// glyphOutlines has the IDs of the outlines that a file has defined so far.
type glyphOutlines struct{ ids map[glyph]string }

type glyph struct {
	font *sfnt.Font
	char rune
}

// draw writes a text as references to outlines, in the units of its font.
func (g *glyphOutlines) draw(out *bytes.Buffer, t drawnText, style []byte) {
	scale := t.in.Font.Size.Points() / float64(t.in.Face.UnitsPerEm())
	fmt.Fprintf(out, `<g transform="translate(%.5g %.5g) scale(%.5g)" style="%s">`, t.at.X.Points(), t.at.Y.Points(), scale, style)
	x, previous := 0, noRune
	for _, r := range t.text {
		s := spacingOf(t.in.Face, previous, r)
		x += int(s.kerning)
		if r != ' ' {
			id := g.define(out, glyph{t.in.Face, r})
			fmt.Fprintf(out, `<use xlink:href="#%s" x="%d"/>`, id, x)
		}
		x += int(s.advance)
		previous = r
	}
	out.WriteString("</g>\n")
}

// define returns the ID of an outline, and writes the outline if it is new.
func (g *glyphOutlines) define(out *bytes.Buffer, c glyph) string {
	if id, ok := g.ids[c]; ok {
		return id
	}
	if g.ids == nil {
		g.ids = make(map[glyph]string)
	}
	g.ids[c] = fmt.Sprint("g", len(g.ids))
	fmt.Fprintf(out, `<defs><path id="%s" d="%s"/></defs>`, g.ids[c], c.path())
	return g.ids[c]
}

// path returns the outline as SVG path data. Its Y axis points up, like that of the drawing.
func (c glyph) path() (data []byte) {
	// The fonts are built in and have the character, so there are no errors.
	var buf sfnt.Buffer
	index, _ := c.font.GlyphIndex(&buf, c.char)
	segments, _ := c.font.LoadGlyph(&buf, index, fixed.Int26_6(c.font.UnitsPerEm()), nil)
	for _, s := range segments {
		command, points := "M", 1
		switch s.Op {
		case sfnt.SegmentOpLineTo:
			command = "L"
		case sfnt.SegmentOpQuadTo:
			command, points = "Q", 2
		case sfnt.SegmentOpCubeTo:
			command, points = "C", 3
		}
		for _, p := range s.Args[:points] {
			data = fmt.Appendf(data, "%s%d %d", command, int(p.X), -int(p.Y))
			command = " "
		}
	}
	return data
}
