package console

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8"

	"nines/bench/watch"
	"nines/cmd/internal/exit"
	"nines/internal/humanize"
)

// A Display shows the progress of a run. On a terminal it draws a bar for each running trial, below a
// line for each finished one. Elsewhere, and on a terminal that cannot redraw a line, it prints only lines.
type Display struct {
	out   io.Writer
	width int
	bars  *mpb.Progress // nil if the output cannot show bars

	nested bool // another display owns the bars

	Overall *Overall      // nil before BeginOverall
	Live    *LivePage     // nil without --live
	Metrics *watch.Server // nil without --metrics

	printed sync.Map // the lines that LineOnce has printed

	mu           sync.Mutex // guards out and the fields below
	lastProgress time.Time  // when the last progress line was printed
	last         string     // the text of the last progress line
}

// NewDisplay returns a display that writes to out, or nowhere if quiet. The caller closes it.
func NewDisplay(out io.Writer, quiet bool) *Display {
	if quiet {
		out = io.Discard
	}
	d := &Display{out: out, width: Width(out)}
	if canRedraw(out) {
		d.bars = mpb.New(mpb.WithOutput(Styled(out)), mpb.WithWidth(d.barWidth()))
	}
	return d
}

// Watched reports whether trials must send their live view, for --live or --metrics.
func (d *Display) Watched() bool { return d.Metrics != nil || d.Live != nil }

// Nested returns the display of one step of a command. Its trials advance the overall progress, even if it is quiet.
func (d *Display) Nested(quiet bool) *Display {
	step := &Display{out: d.out, width: d.width, bars: d.bars, Overall: d.Overall, nested: true}
	if quiet {
		step.out = io.Discard
		step.bars = nil
	}
	return step
}

func (d *Display) barWidth() int { return min(24, d.width/7) }

// textWidth is the room that a bar and the spaces around it leave in a line.
func (d *Display) textWidth() int { return d.width - d.barWidth() - 3 }

// Line prints a line above any progress bars, wrapped to the width.
func (d *Display) Line(format string, args ...any) {
	const indent = "\n  "
	head, details, indented := strings.Cut(humanize.Printable(fmt.Sprintf(format, args...)), indent)
	lines := humanize.Wrap(head, d.width-2)
	if indented { // indented details, such as a command's output, are not wrapped
		lines = append(lines, details)
	}
	text := strings.Join(lines, indent) + "\n"
	if d.bars != nil {
		_, _ = io.WriteString(d.bars, "\r"+text) // \r overwrites an echoed ^C
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	_, _ = io.WriteString(d.out, text)
}

// LineOnce prints a line unless it was printed before.
func (d *Display) LineOnce(format string, args ...any) {
	if _, again := d.printed.LoadOrStore(fmt.Sprintf(format, args...), true); !again {
		d.Line(format, args...)
	}
}

// progressInterval is the minimum time between progress lines when there are no bars.
const progressInterval = 5 * time.Second

// Progress prints a progress line with the remaining time, unless one was printed recently or the text
// is unchanged.
func (d *Display) Progress(text, left string) {
	d.mu.Lock()
	known := time.Since(d.lastProgress) < progressInterval || text == d.last
	if !known {
		d.lastProgress, d.last = time.Now(), text
	}
	d.mu.Unlock()
	if !known {
		d.Line("%s%s", text, left)
	}
}

// resetProgress restarts the interval between progress lines.
func (d *Display) resetProgress() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lastProgress = time.Now()
}

// Close waits for the bars to be removed. Call it after every [TrialProgress] is closed. It is
// idempotent.
func (d *Display) Close() {
	if d.bars == nil || d.nested {
		return
	}
	if d.Overall != nil {
		d.Overall.bar.Abort(true)
	}
	d.bars.Wait()
}

// AnnounceInterrupt prints a notice when ctx ends. Call end once when the run is over. It cancels the
// notice, or waits until it has been printed.
func AnnounceInterrupt(ctx context.Context, show *Display) (end func()) {
	said := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(said)
		show.Line("interrupted: stopping the trial; press Ctrl-C again to exit at once")
	})
	return func() {
		if !stop() {
			<-said
		}
	}
}

// PromptWriter returns a writer for text that must stay visible above the progress bars, or nil
// if there are no bars.
func (d *Display) PromptWriter() io.Writer {
	if d.bars == nil {
		return nil
	}
	return aboveBars{d}
}

// aboveBars writes whole lines above the progress bars, which would overwrite an unfinished one.
type aboveBars struct{ *Display }

func (a aboveBars) Write(b []byte) (int, error) {
	_, err := io.WriteString(a.bars, strings.TrimSuffix(string(b), "\n")+"\n")
	return len(b), err
}

// ServeMetrics serves the progress to Prometheus until end is called. Without an address it does nothing.
func (d *Display) ServeMetrics(address string) (end func(), err error) {
	if address == "" {
		return func() {}, nil
	}
	s, err := watch.Listen(address)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	d.Metrics = s
	d.Line("metrics: %s", s.URL())
	return func() { _ = s.Close() }, nil // counts that were not scraped are still in the report
}
