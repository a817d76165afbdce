package host

import "github.com/thronggrid/throng/grid/event"

// UseEvents names the stream that gets the events of the entries which this node proposes; nil:
// there is none. It is called before any group has started.
func (h *Host) UseEvents(s *event.Stream) { h.events = s }
