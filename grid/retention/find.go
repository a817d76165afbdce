package retention

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/session"
)

// The stages of a pass, in order. Their numbers are stored.
const (
	inArchive = iota
	inChannels
	inAccounts
	atEnd
)

// A batch ends once it has reached one of these limits.
const (
	batchQueries = 128 // queries to slots
	batchItems   = 500 // channels in memory, or guests
)

// Cursor is a place in a pass. The zero value is its start.
//
//codec:generate command append=.append decode=readCursor
type Cursor struct {
	stage uint64
	slot  uint64
	key   string `codec:"bytes"` // a channel's key, or a user id
	seq   uint64 // the number of an archived message
}

func (c *Cursor) validate() error {
	if c.stage > atEnd || c.slot >= grid.Slots {
		return grid.ErrCursor
	}
	return nil
}

// after returns the cursor after a page of a slot. The key is empty for the slot's last page.
func (c Cursor) after(key string) Cursor {
	switch {
	case key != "":
		return Cursor{stage: c.stage, slot: c.slot, key: key}
	case c.slot+1 < grid.Slots:
		return Cursor{stage: c.stage, slot: c.slot + 1}
	}
	return Cursor{stage: c.stage + 1}
}

// batch holds the things to remove between two cursors.
type batch struct {
	archived history.Expired
	channels []string  // keys of channels with old messages in memory
	messages int64     // the number of messages in the two fields above
	guests   []grid.ID // idle guests
	locked   []grid.ID // guests whose deletion was interrupted
	next     Cursor
}

// finder selects old messages and idle guests. It changes nothing.
type finder struct {
	calls   grid.Calls
	records record.Store // nil in a cluster without a database
	cutoffs
}

func newFinder(calls grid.Calls, records record.Store, c cutoffs) *finder {
	if _, none := records.(record.None); none {
		records = nil
	}
	return &finder{calls, records, c}
}

func (f *finder) find(ctx context.Context, from Cursor) (batch, error) {
	switch {
	case from.stage >= inAccounts:
		return f.findGuests(ctx, from)
	case f.chat == 0:
		return batch{next: Cursor{stage: inAccounts}}, nil
	case from.stage == inChannels:
		return f.findChannels(ctx, from)
	case f.records == nil:
		return batch{next: Cursor{stage: inChannels}}, nil
	}
	return f.findArchived(ctx, from)
}

func (f *finder) findArchived(ctx context.Context, from Cursor) (batch, error) {
	start := history.Position{Key: from.key, Seq: from.seq}
	e, err := history.FindExpired(ctx, f.records, start, f.chat)
	next := Cursor{stage: inArchive, key: e.Next.Key, seq: e.Next.Seq}
	if e.Next == (history.Position{}) {
		next = Cursor{stage: inChannels}
	}
	return batch{archived: e, messages: e.Messages, next: next}, err
}

func (f *finder) findChannels(ctx context.Context, from Cursor) (batch, error) {
	b := batch{next: from}
	for range batchQueries {
		if b.next.stage != inChannels || len(b.channels) >= batchItems {
			break
		}
		page, err := chat.Expiring(ctx, f.calls, grid.Slot(b.next.slot), b.next.key, f.chat)
		if err != nil {
			return b, err
		}
		for _, x := range page.Channels {
			b.channels = append(b.channels, x.Key)
			if f.records == nil { // otherwise they were counted in the archive
				b.messages += x.Messages
			}
		}
		b.next = b.next.after(page.Next)
	}
	return b, nil
}

func (f *finder) findGuests(ctx context.Context, from Cursor) (b batch, err error) {
	accounts := &account.Client{Calls: f.calls}
	b.next = from
	for range batchQueries {
		if b.next.stage != inAccounts || len(b.guests) >= batchItems {
			break
		}
		var after grid.ID
		copy(after[:], b.next.key)
		page, err := accounts.IdleGuests(ctx, grid.Slot(b.next.slot), after, f.guests)
		if err != nil {
			return b, err
		}
		b.guests = append(b.guests, page.Idle...)
		b.locked = append(b.locked, page.Locked...)
		if page.Next == (grid.ID{}) {
			b.next = b.next.after("")
		} else {
			b.next = b.next.after(string(page.Next[:]))
		}
	}
	b.guests, err = f.withoutSessions(ctx, b.guests)
	if err != nil {
		return b, err
	}
	b.guests, err = f.withoutPurchases(ctx, b.guests)
	return b, err
}

func (f *finder) withoutSessions(ctx context.Context, users []grid.ID) (left []grid.ID, _ error) {
	for some := range slices.Chunk(users, session.OnlineMax) {
		online, err := call.Do(ctx, f.calls, grid.Caller{Server: true}, session.Online,
			&session.OnlineRequest{Users: some})
		if err != nil {
			return nil, err
		}
		for _, user := range some {
			if !slices.Contains(online.Users, user) {
				left = append(left, user)
			}
		}
	}
	return left, nil
}

func (f *finder) withoutPurchases(ctx context.Context, users []grid.ID) (left []grid.ID, _ error) {
	bought := make([]bool, len(users))
	err := call.Each(len(users), func(i int) (err error) {
		bought[i], err = f.hasPurchase(ctx, users[i])
		return err
	})
	if err != nil {
		return nil, err
	}
	for i, user := range users {
		if !bought[i] {
			left = append(left, user)
		}
	}
	return left, nil
}

func (f *finder) hasPurchase(ctx context.Context, user grid.ID) (bool, error) {
	if f.records == nil {
		return false, nil
	}
	return purchase.Any(ctx, f.records, user)
}
