package importer

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// progressInterval is the time between two lines about one step.
const progressInterval = 2 * time.Second

// progress prints plain lines, which also suit the log of an unattended run.
type progress struct {
	out io.Writer

	mu          sync.Mutex
	step        string
	done, total int64
	printed     time.Time
}

// begin starts a step that processes the given number of rows or items.
func (p *progress) begin(step string, total int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.step, p.done, p.total = step, 0, total
}

// add advances the current step. Besides the periodic lines, it prints one when the step is
// complete, and one halfway through a large step.
func (p *progress) add(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.done
	p.done += int64(n)
	crosses := func(mark int64) bool { return before < mark && mark <= p.done }
	const manyRows = 10_000
	if crosses(p.total) || p.total >= manyRows && crosses(p.total/2) ||
		time.Since(p.printed) >= progressInterval {
		p.print()
	}
}

func (p *progress) print() {
	if p.printed = time.Now(); p.total > 0 {
		done := min(p.done, p.total)
		fmt.Fprintf(p.out, "%s: %d of %d (%d%%)\n", p.step, done, p.total, 100*done/p.total)
	}
}

// retrying explains why the run is waiting.
func (p *progress) retrying(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.printed) >= progressInterval {
		p.printed = time.Now()
		fmt.Fprintf(p.out, "retrying: %v\n", err)
	}
}
