package patroni

import "testing"

func TestStandbyPosition(t *testing.T) {
	const page = 10 * walPage
	for about, c := range map[string]struct{ replayed, received, want int64 }{
		"caught up":                          {page + 100, page + 100, page + 100},
		"one commit behind, within a page":   {page + 100, page + 200, page + 100},
		"waiting for the rest of a record":   {page - 40, page, page},
		"pages behind a flush of whole ones": {page - 3*walPage, page, page - 3*walPage},
		"restarted, and not streaming":       {page - 40, 0, page - 40},
	} {
		if got := standbyPosition(c.replayed, c.received); got != c.want {
			t.Errorf("%s: position %d, want %d", about, got, c.want)
		}
	}
}
