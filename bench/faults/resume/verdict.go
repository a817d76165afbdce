package resume

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/report"
)

const (
	// resumedMin is the fraction of lost connections that must resume their session.
	resumedMin = 0.9
	// sentMin is the fraction of the requested messages that must be sent.
	sentMin = 0.5
)

type outcome struct {
	took         time.Duration // time spent sending
	rate         float64       // requested messages per second
	sent, failed int64         // acknowledged and failed messages
	failure      string        // describes the first failed send
	given        uint64        // deliveries to all members
	behind       int           // members with missing messages
	gone         int64         // messages that the server said are gone
	wrong        []string
	lost         int // connections lost
	connects     int // number of reconnects
	resumed      int // reconnects that resumed their session
	moved        int // reconnects to a different node

	nodes   int
	back    time.Duration // longest time for a killed node's sessions to reconnect
	leaves  int64         // leave events received
	missing int           // sessions that are not present in their room
	extra   int           // presences that belong to no member
}

func (b *bench) outcome(took time.Duration) outcome {
	o := outcome{
		took: took, rate: b.options.Rate, sent: b.sent.Load(), failed: b.failed.Load(),
		lost: b.lost, behind: b.count((*member).behind), nodes: b.options.Nodes, back: b.back,
		failure: b.failure,
	}
	for _, r := range b.rooms {
		o.wrong = append(o.wrong, r.Take().Examples...)
	}
	for _, m := range b.members {
		o.given += m.joined.Last.Load()
		o.gone += int64(m.joined.Gone.Load())
		o.leaves += m.joined.Leaves.Load()
		m.noteReconnect()
		o.moved += m.moved
		s := m.client.Stats()
		o.resumed += s.Resumed
		o.connects += s.Connects - 1
	}
	return o
}

// checkPresences compares the rooms' presences with the members' sessions.
func (b *bench) checkPresences(ctx context.Context, o *outcome) error {
	for i, r := range b.rooms {
		members := b.members[i*roomSize : min((i+1)*roomSize, len(b.members))]
		there, err := readback.Sessions(ctx, members[0].joined.Stream)
		if err != nil {
			return fmt.Errorf("room %s: %w", r.Name, err)
		}
		found := 0
		for _, m := range members {
			if slices.Contains(there, m.client.Session()) {
				found++
			}
		}
		o.missing += len(members) - found
		o.extra += len(there) - found
	}
	return nil
}

func (o *outcome) note(r *report.Report) {
	r.Check("every member was given every message of its room", o.behind == 0 && o.gone == 0,
		"%d members are missing messages, %d messages reported gone; %d delivered",
		o.behind, o.gone, o.given)
	r.Check("once, in order, and the same to all", len(o.wrong) == 0, "%d violations%s",
		len(o.wrong), report.Examples(o.wrong))
	r.Check("every message was acknowledged", o.failed == 0, "%d acknowledged, %d failed%s",
		o.sent, o.failed, o.failure)
	want := sentMin * o.rate * o.took.Seconds()
	r.Check("there was load", o.sent > 0 && float64(o.sent) >= want, "%d messages, want %.0f",
		o.sent, want)
	r.Check("lost sessions were resumed",
		o.lost > 0 && float64(o.resumed) >= resumedMin*float64(o.lost),
		"%d of %d lost connections; %d reconnects", o.resumed, o.lost,
		o.connects)
	// If a reconnect opens a new session, the old session stays in the room for the grace period.
	// Allow one extra presence for each such reconnect.
	reopened := o.connects - o.resumed
	r.Check("all were present all the time",
		o.leaves == 0 && o.missing == 0 && o.extra <= reopened,
		"%d leave events; at the end, %d presences missing and %d extra",
		o.leaves, o.missing, o.extra)
	if o.nodes > 1 {
		r.Check("on other nodes", float64(o.moved) >= resumedMin*float64(o.lost),
			"%d of %d sessions moved to another node", o.moved, o.lost)
		r.Metric("sessions resumed on another node", float64(o.moved), "")
		r.Metric("all sessions of a killed node go on, max", o.back.Seconds(), "s")
	}
	r.Metric("messages acknowledged", float64(o.sent), "")
	r.Metric("messages given", float64(o.given), "")
	r.Metric("connections lost", float64(o.lost), "")
	r.Metric("sessions resumed", float64(o.resumed), "")
	r.Metric("sessions opened anew", float64(reopened), "")
	r.Metric("rate", float64(o.sent)/o.took.Seconds(), "1/s")
}
