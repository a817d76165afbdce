// Package progress draws a progress bar on a terminal.
package progress

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

// progressEvery is how often a bar is drawn.
const progressEvery = 200 * time.Millisecond

// Bar is a progress bar. It writes nothing unless its output is a terminal.
type Bar struct {
	Size int64 // total bytes, or 0 if unknown

	to    io.Writer // nil if the output is not a terminal
	what  string
	at    string // the item being processed, such as a shard of a backup
	bytes int64
	begun time.Time
	drawn time.Time
}

// New returns a progress bar with the given label.
func New(stderr io.Writer, what string) *Bar {
	p := &Bar{begun: time.Now()}
	if f, ok := stderr.(*os.File); ok {
		if info, err := f.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
			p.to = stderr
		}
	}
	p.Begin(what, 0)
	return p
}

// Begin resets the bar for a new task of size bytes. A size of 0 means unknown.
func (p *Bar) Begin(what string, size int64) {
	p.what, p.at, p.Size, p.bytes, p.begun = what, "", size, 0, time.Now()
}

// Part sets the text after the bar, which names the item being processed, such as a shard of a
// backup.
func (p *Bar) Part(name string) { p.at = name }

// Reader wraps r so that reading from it advances the bar.
func (p *Bar) Reader(r io.Reader) io.Reader { return io.TeeReader(r, counter{p}) }

// counter advances a bar by the number of bytes written.
type counter struct{ *Bar }

func (c counter) Write(b []byte) (int, error) {
	c.bytes += int64(len(b))
	c.draw()
	return len(b), nil
}

// Count shows a row count instead of the bar.
func (p *Bar) Count(what string, rows uint64) {
	if p.to != nil && time.Since(p.drawn) >= progressEvery {
		p.drawn = time.Now()
		fmt.Fprintf(p.to, "\r%-78s", fmt.Sprintf("%s: %d rows", what, rows))
	}
}

const barCells = 20

func (p *Bar) draw() {
	if p.to == nil || time.Since(p.drawn) < progressEvery {
		return
	}
	p.drawn = time.Now()
	line := p.what
	if p.Size > 0 {
		cells := int(min(barCells, barCells*p.bytes/p.Size))
		line += " [" + strings.Repeat("=", cells) + strings.Repeat(" ", barCells-cells) + "]"
	}
	mib := float64(p.bytes) / (1 << 20)
	line += fmt.Sprintf(" %.1f MiB, %.1f MiB/s %s", mib, mib/time.Since(p.begun).Seconds(), p.at)
	fmt.Fprintf(p.to, "\r%-78s", line)
}

// Clear erases the bar.
func (p *Bar) Clear() {
	if p.to != nil {
		fmt.Fprintf(p.to, "\r%78s\r", "")
	}
}
