package plot

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"strconv"
)

// Inline renders the chart as an svg element for an HTML page, with the given CSS class. The element has
// no XML prologue and no fixed size, takes its colours from the custom properties of [CSS], and has the
// alt text as its aria-label. Each area that shows a trial over time is covered by a rect of class
// "face", whose data attributes give the trial and the period.
func (c Chart) Inline(f Format, class string) ([]byte, error) {
	raw, canvas, err := c.svg(f)
	if err != nil {
		return nil, err
	}
	raw = withFittedTexts(raw, canvas.texts, false)
	start := bytes.Index(raw, []byte("<svg"))
	end := bytes.IndexByte(raw[max(start, 0):], '>')
	last := bytes.LastIndex(raw, []byte("</svg>"))
	if start < 0 || end < 0 || last < 0 {
		return nil, fmt.Errorf("chart %s: the SVG has no root element", c.Name)
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.6g %.6g" role="img" class="%s" aria-label="%s">`,
		f.Width.Points(), c.totalHeight(f).Points(), html.EscapeString(class), html.EscapeString(sanitize(c.Alt)))
	writeRestyled(&b, raw[start+end+1:last])
	for i := range canvas.regions {
		canvas.regions[i].write(&b, c.totalHeight(f))
	}
	b.Write(raw[last:])
	return b.Bytes(), nil
}

// writeRestyled copies SVG elements, and applies [useCSSProperties] to their style attributes, of which few
// are distinct. Quotes in text content are escaped, so only real attributes match.
func writeRestyled(b *bytes.Buffer, elements []byte) {
	const attribute = `style="`
	restyled := map[string][]byte{}
	for {
		before, after, found := bytes.Cut(elements, []byte(attribute))
		b.Write(before)
		if !found {
			return
		}
		style := after[:bytes.IndexByte(after, '"')]
		if restyled[string(style)] == nil {
			restyled[string(style)] = useCSSProperties(style)
		}
		b.WriteString(attribute)
		b.Write(restyled[string(style)])
		elements = after[len(style):]
	}
}

var (
	hexColour  = regexp.MustCompile(`(fill|stroke):#([0-9A-F]{6})`)
	fontFamily = regexp.MustCompile(`font-family:[^;"]*;font-variant:[a-z]+;font-weight:([a-z0-9]+);font-style:[a-z]+`)
)

// useCSSProperties rewrites a style attribute. It replaces colours with their CSS custom properties, and
// reduces a font declaration to its weight, because the page sets the family.
func useCSSProperties(style []byte) []byte {
	style = fontFamily.ReplaceAll(style, []byte("font-weight:$1"))
	style = bytes.Replace(style, []byte("font-weight:normal;"), nil, 1)
	return hexColour.ReplaceAllFunc(style, func(m []byte) []byte {
		property, hex, _ := bytes.Cut(m, []byte(":#"))
		v, err := strconv.ParseUint(string(hex), 16, 32)
		if err != nil {
			return m
		}
		for _, t := range tints() {
			if near(uint32(v), t.light) {
				return fmt.Appendf(nil, "%s:var(--%s)", property, t.name)
			}
		}
		return m
	})
}

// near reports whether two RGB colours are equal apart from the rounding of translucent colours.
func near(a, b uint32) bool {
	for shift := 0; shift < 24; shift += 8 {
		if d := int(a>>shift&0xFF) - int(b>>shift&0xFF); d < -3 || d > 3 {
			return false
		}
	}
	return true
}
