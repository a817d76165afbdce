// Package readback reads whole leaderboards, chat histories and presence lists, page by page.
package readback

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/client"
)

// Board returns all records of a leaderboard in rank order, or none if it does not exist.
func Board(ctx context.Context, c *client.Client, name string) ([]leaderboard.Record, error) {
	var all []leaderboard.Record
	for {
		p, err := c.Page(ctx, leaderboard.PageRequest{
			Board: name, Rank: len(all) + 1, Limit: leaderboard.PageRecordsMax,
		})
		if fault.CodeOf(err) == fault.NotFound {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read board %s from rank %d: %w", name, len(all)+1, err)
		}
		all = append(all, p.Records...)
		if len(p.Records) < leaderboard.PageRecordsMax {
			return all, nil
		}
	}
}

// Messages passes a room's messages to the callback in order. It returns the last sequence number.
func Messages(
	ctx context.Context, room *client.Room, take func(chat.Message),
) (last uint64, err error) {
	for next := uint64(1); ; {
		p, err := room.History(ctx, next, chat.HistoryMessagesMax, false)
		if err != nil {
			return 0, fmt.Errorf("read history from message %d: %w", next, err)
		}
		from := next
		for _, m := range p.Messages {
			take(m)
			next = max(next, m.Seq+1)
		}
		if next == from { // the page had no new messages
			return p.Last, nil
		}
	}
}

// Sessions returns the sessions present on a stream, in ascending order.
func Sessions(ctx context.Context, s *client.Stream) ([]grid.SessionID, error) {
	var all []grid.SessionID
	for after := grid.SessionID(0); ; {
		p, err := s.Presences(ctx, after, presence.PageMembersMax)
		if err != nil {
			return nil, fmt.Errorf("list presences: %w", err)
		}
		for _, m := range p.Members {
			all = append(all, m.Session)
		}
		if p.Next <= after { // Next is 0 on the last page
			return all, nil
		}
		after = p.Next
	}
}

// Follow passes each room event to the callback, until ctx ends or a permanent error occurs.
func Follow(ctx context.Context, room *client.Room, take func(client.Event)) error {
	for {
		e, err := room.Next(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			take(e)
		case fault.Of(err).Retry == 0:
			return err
		}
	}
}
