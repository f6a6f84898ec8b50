package plot

import (
	"strings"
	"unicode"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// drawText draws one line of text with its baseline at pt. It avoids gonum's FillText, which shifts the
// baseline by the difference between font size and ascent.
func drawText(c draw.Canvas, s text.Style, pt vg.Point, line string) {
	line = sanitize(line)
	if line == "" {
		return
	}
	face := s.Handler.Cache().Lookup(s.Font, s.Font.Size)
	pt.X += vg.Length(s.XAlign) * textWidth(face, line)
	c.SetColor(s.Color)
	c.FillString(face, pt, line)
}

// sanitize makes untrusted text a single line of characters that are valid in XML.
func sanitize(name string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == unicode.ReplacementChar || r == 0xFFFE || r == 0xFFFF:
			return '?'
		case unicode.IsSpace(r) || unicode.IsControl(r):
			return ' '
		}
		return r
	}, strings.ToValidUTF8(name, "?"))
}

// truncate shortens a name with an ellipsis until it is no wider than room.
func truncate(name string, s text.Style, room vg.Length) string {
	if s.Width(name) <= room {
		return name
	}
	runes := []rune(name)
	for len(runes) > 1 && s.Width(string(runes)+"…") > room {
		runes = runes[:len(runes)-1]
	}
	return string(runes) + "…"
}
