package authoritative

import "github.com/thronggrid/throng/grid"

// Origin names the code that runs a match.
type Origin struct {
	Module string
	// Version returns the version of the modules. A match that starts while the modules load gets
	// its number only later. Version must be safe for concurrent use.
	Version func() uint64
}

// SetOrigin records which code runs a match. An Open function calls it with its Dispatcher.
func SetOrigin(d Dispatcher, o Origin) {
	if l, is := d.(*loop); is {
		l.origin.Store(&o)
	}
}

// Origins iterates over this node's matches that have an Origin, in no particular order.
func (h *Host) Origins(yield func(grid.ID, Origin) bool) {
	h.loops.Range(func(id, l any) bool {
		o := l.(*loop).origin.Load()
		return o == nil || yield(id.(grid.ID), *o)
	})
}
