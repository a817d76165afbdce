package scripttest

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/event/custom"
)

// Mails records the e-mails that were sent, in order. It is not safe for concurrent use.
type Mails []grid.Mail

// Queue implements grid.Mailer. It sends the e-mail at once.
func (m *Mails) Queue(order grid.MailOrder) error {
	mail, err := order.Compose(context.Background())
	if err != nil {
		return err
	}
	if mail != nil {
		*m = append(*m, *mail)
	}
	return order.Done(context.Background())
}

// Has implements grid.Mailer.
func (*Mails) Has(grid.ID) bool { return false }

// Events records the ids of custom events. It is safe for concurrent use.
type Events struct {
	mu  sync.Mutex
	ids map[string]bool
}

// IDs returns the distinct ids, sorted.
func (e *Events) IDs() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Sorted(maps.Keys(e.ids))
}

func (e *Events) stream(c clock.Clock) *event.Stream {
	e.ids = map[string]bool{}
	return event.NewStream(event.Options{Types: custom.Feature.Events, Take: e.take, Clock: c,
		Random: func(b []byte) { clear(b) }})
}

func (e *Events) take(line []byte) {
	var published struct{ ID string }
	_ = json.Unmarshal(line, &published) // each custom event is a batch of its own
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ids[published.ID] = true
}
