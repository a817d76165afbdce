package touch

import (
	"cmp"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid"
)

const (
	// NotesMax is how many different touches a node holds in memory.
	NotesMax = 1 << 17

	parts        = 64
	partNotesMax = NotesMax / parts
)

// Write is one write by server code.
type Write struct {
	Owner grid.ID
	Target
	grid.Source
	Grants bool // it is part of a purchase's transaction
}

// note holds the times of a repeated Write.
type note struct {
	Write
	first, last int64
	taken       int64 // the value of last when the note was last taken for storing
}

// part buffers the writes to some owners, so that writers rarely wait for a lock.
type part struct {
	mu    sync.Mutex
	notes map[Write]*note
	fresh []*note // the notes that were never taken
	lost  period  // in which notes were dropped
}

// period includes both its ends. The zero period is empty.
type period struct{ from, to int64 }

func (p *period) include(other period) {
	if other != (period{}) {
		p.from = min(cmp.Or(p.from, other.from), other.from)
		p.to = max(p.to, other.to)
	}
}

func (p *part) add(w *Write, now int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if n := p.notes[*w]; n != nil {
		n.last = max(n.last, now)
		return
	}
	if len(p.notes) == partNotesMax {
		p.lost.include(period{now, now})
		return
	}
	if p.notes == nil {
		p.notes = map[Write]*note{}
	}
	n := &note{Write: *w, first: now, last: now}
	// The names may be parts of a large request.
	n.Collection = strings.Clone(w.Collection)
	n.Key = strings.Clone(w.Key)
	n.Board = strings.Clone(w.Board)
	p.notes[n.Write] = n
	p.fresh = append(p.fresh, n)
}

// take appends the new touches to due, and adds the part's losses to lost. If all is set, or the
// part is half full, it also appends the repeated touches and empties the part.
func (p *part) take(due []Touch, lost *period, all bool) []Touch {
	p.mu.Lock()
	defer p.mu.Unlock()
	if all || len(p.notes) >= partNotesMax/2 {
		for _, n := range p.notes {
			due = n.take(due)
		}
		p.notes = nil
	} else {
		for _, n := range p.fresh {
			due = n.take(due)
		}
	}
	lost.include(p.lost)
	p.fresh = nil
	p.lost = period{}
	return due
}

func (n *note) take(due []Touch) []Touch {
	if n.taken == n.last {
		return due
	}
	n.taken = n.last
	t := Touch{Owner: n.Owner, Target: n.Target, Function: n.Function, Version: n.Version,
		First: n.first, Last: n.last}
	if n.Grants {
		t.Granted = n.last
	}
	return append(due, t)
}
