// Package plot draws the charts of a run from the summaries of its trials.
//
// [All] returns every chart. A [Chart] can be rendered in several formats. [Page] is for the standalone
// SVG and PNG files under charts/, which have a title and a white background. [Wide] and [Narrow] are
// for the HTML report, which supplies both itself; Narrow has larger text and fewer ticks, for phones.
// [Chart.Inline] refers to colours by CSS custom properties, which [CSS] defines for light and dark
// pages. [Paper] is for print.
//
// Each system has the same colour and glyph in all charts. The first three colours follow the palette of
// Okabe and Ito (Color Universal Design, 2008), which suits all common colour vision deficiencies.
//
// Charts never drop unfavourable data. Failed requests appear in a lane above the axis, peaks beyond the
// axis are labelled with their height, and unreliable trials are marked.
//
// This package is an implementation detail of nines.
package plot
