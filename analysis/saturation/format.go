package saturation

import (
	"fmt"
	"strings"
)

// String describes the knee in one line.
func (k Knee) String() string {
	if k.Low > 0 {
		return k.withRange()
	}
	switch k.State {
	case Confirmed:
		return fmt.Sprintf("%.0f op/s%s (%s)", k.Rate, k.orMore(), strings.Join(k.how(), "; "))
	case Unconfirmed:
		return fmt.Sprintf("not confirmed: %s", strings.Join(k.how(), "; "))
	case None:
		return fmt.Sprintf("none: %s", strings.Join(append([]string{fmt.Sprintf("not even %.0f op/s was sustained", k.Above)}, k.why()...), "; "))
	case Void:
		return "none: a trial had a consistency violation"
	}
	switch {
	case k.Rate > 0 && k.Above > 0:
		return fmt.Sprintf("not found yet: between %.0f and %.0f op/s", k.Rate, k.Above)
	case k.Rate > 0:
		return fmt.Sprintf("not found yet: above %.0f op/s", k.Rate)
	case k.Above > 0:
		return fmt.Sprintf("not found yet: below %.0f op/s", k.Above)
	}
	return "not found yet"
}

func (k Knee) withRange() string {
	notes := []string{fmt.Sprintf("%.0f to %.0f", k.Low, k.High)}
	if k.High == 0 {
		notes = k.why()
	}
	if k.Unverified {
		notes = append(notes, unverified)
	}
	return fmt.Sprintf("%.0f op/s%s (%s)", k.Rate, k.orMore(), strings.Join(notes, "; "))
}

const unverified = "unverified: a trial's consistency check was inconclusive"

// orMore returns the text that marks the knee as a lower bound, if the system may sustain a higher rate.
func (k Knee) orMore() string {
	if k.Limit == BySystem {
		return ""
	}
	return " or more"
}

// how describes the trials that confirmed the knee, and what bounded it.
func (k Knee) how() []string {
	out := []string{fmt.Sprintf("held %d of %d", k.Held, k.Tried)}
	out = append(append(out, k.why()...), k.lowered()...)
	if k.Unverified {
		out = append(out, unverified)
	}
	return out
}

func (k Knee) why() []string {
	switch {
	case k.Limit == ByMaximum:
		return []string{"the maximum rate of the search"}
	case k.Limit == ByGenerator:
		return []string{fmt.Sprintf("at %.0f op/s the measurement was the limit, not the system", k.Above)}
	case k.Above > 0 && k.Rate > 0:
		return []string{fmt.Sprintf("failed at %.0f", k.Above)}
	case k.State == Unfinished:
		return []string{"the search ended before it found an upper end"}
	}
	return nil
}

func (k Knee) lowered() []string {
	if len(k.Lower) == 0 {
		return nil
	}
	var rates []string
	for _, r := range k.Lower {
		text := fmt.Sprintf("%.0f (held %d of %d", r.Rate, r.Held, r.Tried)
		if r.Unfit > 0 {
			text += fmt.Sprintf(", %d invalid", r.Unfit)
		}
		rates = append(rates, text+")")
	}
	return []string{"lowered from " + strings.Join(rates, ", ")}
}
