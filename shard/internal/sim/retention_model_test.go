package sim

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/retention"
	"github.com/thronggrid/throng/shard/assembly"
)

const keptChatDays, keptGuestDays = 3, retention.GuestDaysMin

// retainer is the part of a process that applies the retention rules.
type retainer struct {
	calls *gridcall.Client
	rules retention.Client
}

// retain starts a process's retention worker, as the server does. The caller holds n.mu.
func (n *node) retain(l *life, at *assembly.Node) {
	w, log := n.w, n.w.log.With("node", n.index)
	s := grid.Services{Records: w.records, Archive: processArchive{w.archive, l}, Clock: l.clock, Leads: at.LeadsSlot,
		Audit: func(action, details string) { log.Info(action, "details", details) }}
	calls := gridcall.New(gridcall.Options{Shards: at.Router, Ops: slot.Ops, Services: s, Random: w.draw,
		Now: clock.Nanos(), ShardOf: at.Shards.ShardOf})
	s.Calls = calls
	restore, err := at.Shards.RolledBackAt()
	w.failIf(err != nil, "read the time of the restore: %v", err)
	l.retainer = &retainer{calls, retention.Client{Calls: calls, Restore: restore}}
	go retention.NewWorker(&s, restore, func() bool { return false }, log).Run(l.ctx)
}

// keptGame is a model of what has really happened in a game, across restores. One goroutine owns it. Times are in µs.
type keptGame struct {
	*world   // the present cluster
	guests   []*keptGuest
	messages []*keptMessage
	// confirmed is set if the operator has set the rules since the latest restore.
	confirmed bool
	restored  int64
	wrongBy   time.Duration // the error of all clocks
}

type keptGuest struct {
	device account.Identity
	user   grid.ID
	played int64
	gone   bool
}

type keptMessage struct {
	text string
	seq  uint64
	sent int64
	gone bool
}

func (g *keptGame) now() int64 { return time.Now().Add(-g.wrongBy).UnixMicro() + g.clockShift.Load() }

func (g *keptGame) isIdle(x *keptGuest) bool {
	return account.DayOf(g.now())-account.DayOf(max(x.played, g.restored)) > keptGuestDays
}

func (g *keptGame) isOld(m *keptMessage, margin time.Duration) bool {
	return m.sent < g.now()-(keptChatDays*day+margin).Microseconds()
}

// must repeats a request on random nodes until it succeeds.
func (g *keptGame) must(what string, request func(context.Context, *retainer) error) {
	g.await(settleWithin, func() string {
		l := g.nodes[g.dice(int64(len(g.nodes)))].gateway()
		if l == nil {
			return "no node serves, to " + what
		}
		if err := request(l.ctx, l.retainer); err != nil {
			return fmt.Sprintf("%s: %v", what, err)
		}
		return ""
	})
}

// play logs a guest in, and reports that as the node would. A guest who is being removed stays away.
func (g *keptGame) play(x *keptGuest) {
	g.must("play", func(ctx context.Context, r *retainer) error {
		accounts, began := account.Client{Calls: r.calls}, g.now()
		found, _, err := accounts.Login(ctx, account.Registration{Identity: x.device}, x.played == 0)
		refused := fault.CodeOf(err) == fault.NotFound || fault.CodeOf(err) == fault.Aborted
		if refused && g.confirmed && g.isIdle(x) {
			return nil
		}
		if err != nil {
			return err
		}
		x.user = found.User
		x.played = began
		return accounts.RecordSeen(ctx, []grid.ID{x.user}, began)
	})
}

func keptRoom() string { return string(grid.AppendKey(nil, grid.StreamRoom, "kept")) }

func (g *keptGame) say(text string) {
	m := &keptMessage{text: text, sent: g.now()}
	g.must("send a message", func(ctx context.Context, r *retainer) error {
		sent, err := gridcall.Do(ctx, r.calls, chat.Speaker(grid.ID{1}, grid.Names{}), chat.Send,
			&chat.SendRequest{Key: keptRoom(), Content: text})
		m.seq = sent.Seq
		return err
	})
	g.messages = append(g.messages, m)
}

func (g *keptGame) confirm() {
	g.confirmed = true
	g.must("set the rules", func(ctx context.Context, r *retainer) error {
		return r.rules.Set(ctx, retention.Rules{ChatDays: keptChatDays, GuestDays: keptGuestDays}, g.now())
	})
}

func (g *keptGame) state() (s retention.State) {
	g.must("read the rules", func(ctx context.Context, r *retainer) (err error) {
		s, err = r.rules.Get(ctx)
		return err
	})
	return s
}

// checkGuests fails if a guest that the rules keep is gone.
func (g *keptGame) checkGuests() {
	for _, x := range g.guests {
		g.must("look up a guest", func(ctx context.Context, r *retainer) error {
			_, err := (&account.Client{Calls: r.calls}).Get(ctx, x.user)
			if fault.CodeOf(err) != fault.NotFound {
				return err
			}
			removable := g.confirmed && g.isIdle(x)
			g.failIf(!x.gone && !removable, "the rules keep %s, who was removed: last played %v ago, confirmed: %t",
				x.device.ID, time.Duration(g.now()-x.played)*time.Microsecond, g.confirmed)
			x.gone = true
			return nil
		})
	}
}

// checkMessages fails if a message is gone that the rules keep. It returns the ones that are left.
func (g *keptGame) checkMessages() (left map[string]bool) {
	g.must("read the room", func(ctx context.Context, r *retainer) error {
		page, err := gridcall.Do(ctx, r.calls, grid.Caller{Server: true}, chat.History,
			&chat.HistoryRequest{Key: keptRoom(), From: 1, Limit: 100})
		left = map[string]bool{}
		for _, m := range page.Messages {
			left[m.Content] = true
		}
		return err
	})
	for _, m := range g.messages {
		if !left[m.text] && !m.gone {
			removable := g.confirmed && g.isOld(m, -time.Second)
			g.failIf(!removable, "the rules keep the message %q, which was removed", m.text)
			m.gone = true
		}
	}
	return left
}

// checkRemoved waits for a whole pass to remove everything that the rules do not keep.
func (g *keptGame) checkRemoved() {
	began := g.now() - (500 * time.Millisecond).Microseconds() // a node's clock may be behind
	g.confirm()
	g.await(20*time.Minute, func() string {
		time.Sleep(time.Second)
		if p := g.state().Pass; p.Started < began || p.Finished == 0 {
			return fmt.Sprintf("the pass since %d does not end: %+v", began, p)
		}
		return ""
	})
	g.checkGuests()
	for _, x := range g.guests {
		g.failIf(g.isIdle(x) && !x.gone, "retention has left the idle %s", x.device.ID)
	}
	left := g.checkMessages()
	for i, m := range g.messages {
		if !g.isOld(m, time.Hour) {
			break
		}
		g.failIf(left[m.text], "retention has left the old message %q", m.text)
		newest := i == len(g.messages)-1 // its row stays as a placeholder
		g.failIf(!newest && g.isArchived(m), "retention has left the old message %q in the archive", m.text)
	}
}

// isArchived looks for a message's row, which readers no longer see once the room's start has moved past it.
func (g *keptGame) isArchived(m *keptMessage) (found bool) {
	err := g.records.store.View(context.Background(), func(r record.Reader) error {
		row, err := r.Get(history.Table, record.Bytes([]byte(keptRoom())), record.Uint(m.seq))
		found = row != nil
		return err
	})
	g.failIf(err != nil, "read the archive: %v", err)
	return found
}
