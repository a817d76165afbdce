package transcript

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/netio/client"
)

// Member is a client in a room, and checks the events that the client receives.
type Member struct {
	*client.Room
	Name   string
	Last   atomic.Uint64 // the number of the last message received
	Gone   atomic.Uint64 // messages that the server reported gone
	Leaves atomic.Int64  // leave events received

	model *Room
}

// Join joins the room from its first message. The name identifies the member in violations.
func (r *Room) Join(ctx context.Context, c *client.Client, name string) (*Member, error) {
	joined, err := c.Join(ctx, r.Name, client.JoinOptions{FromStart: true})
	if err != nil {
		return nil, fmt.Errorf("%s: join %s: %w", name, r.Name, err)
	}
	return &Member{Room: joined, Name: name, model: r}, nil
}

// Listen checks the member's events until ctx ends. A permanent error is a violation.
func (m *Member) Listen(ctx context.Context) {
	if err := readback.Follow(ctx, m.Room, m.Receive); err != nil {
		m.model.mu.Lock()
		defer m.model.mu.Unlock()
		m.model.fail(&m.model.found.Impossible, 1, "%s stopped receiving: %v", m.Name, err)
	}
}

// Receive checks one event.
func (m *Member) Receive(e client.Event) {
	r := m.model
	r.mu.Lock()
	defer r.mu.Unlock()
	switch e.Kind {
	case client.PresenceChanged:
		m.Leaves.Add(int64(e.Presence.Leaves))
	case client.MessagesGone:
		m.Gone.Add(e.Gone)
		r.fail(&r.found.Lost, max(e.Gone, 1), "%s was told that %d messages are gone",
			m.Name, e.Gone)
	case client.MessageSent:
		const format = "%s received number %d, not %d"
		number := e.Message.Seq
		if want := m.Last.Swap(number) + 1; number < want {
			r.fail(&r.found.Doubled, 1, format, m.Name, number, want)
		} else if number > want {
			r.fail(&r.found.Lost, number-want, format, m.Name, number, want)
		}
		if !r.Edited {
			r.note(m.Name+" received", number, e.Message.Content)
		}
	}
}

// Behind reports whether the member has yet to receive a message that is known to exist.
func (m *Member) Behind() bool {
	m.model.mu.Lock()
	defer m.model.mu.Unlock()
	return m.Last.Load() < m.model.last
}

// Await waits until no member is behind, or the timeout expires.
func Await(ctx context.Context, timeout time.Duration, members []*Member) {
	process.Await(ctx, timeout,
		func() bool { return !slices.ContainsFunc(members, (*Member).Behind) })
}

// CheckReceived counts the messages that the members have yet to receive as lost.
func (r *Room) CheckReceived(members []*Member) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range members {
		if had := m.Last.Load(); had < r.last {
			r.fail(&r.found.Lost, r.last-had, "%s received only %d of %d messages",
				m.Name, had, r.last)
		}
	}
}
