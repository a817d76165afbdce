package golang

import (
	"bytes"
	"cmp"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
)

// player is a presence in a match. It keeps its parsed IDs, so that a broadcast need not parse
// them.
type player struct {
	gonk.Presence
	known authoritative.Player
}

func newPlayer(p authoritative.Player, reason runtime.PresenceReason) *player {
	out := &player{*gonk.NewPresence(p.User, p.Session, p.Username), p}
	out.Reason = reason
	return out
}

// playerOf reads a presence, which may be of the module's own type.
func playerOf(p runtime.Presence) (authoritative.Player, error) {
	switch p := p.(type) {
	case nil:
		return authoritative.Player{}, errors.New("presence was nil")
	case *message:
		return p.known, nil
	case *player:
		if p.known.Session != 0 { // it is zero after gob has copied the presence
			return p.known, nil
		}
	}
	id, err := grid.ParseID(alias.SessionText(p.GetSessionId()))
	if err != nil {
		return authoritative.Player{}, errors.New("presence contains an invalid Session ID")
	}
	user, _ := grid.ParseID(p.GetUserId()) // only the session selects a recipient
	return authoritative.Player{
		Session: alias.AnySession(id), User: user, Username: p.GetUsername()}, nil
}

// sessionsOf returns nil only for nil, which means everyone.
func sessionsOf(presences []runtime.Presence) ([]grid.SessionID, error) {
	if presences == nil {
		return nil, nil
	}
	all := make([]grid.SessionID, len(presences))
	for i, presence := range presences {
		p, err := playerOf(presence)
		if err != nil {
			return nil, err
		}
		all[i] = p.Session
	}
	return all, nil
}

// message implements runtime.MatchData.
type message struct {
	*player
	opCode   int64
	data     []byte
	reliable bool
	received int64 // in Unix milliseconds
}

func (m *message) GetOpCode() int64      { return m.opCode }
func (m *message) GetData() []byte       { return m.data }
func (m *message) GetReliable() bool     { return m.reliable }
func (m *message) GetReceiveTime() int64 { return m.received }

// A match may have this many waiting broadcasts, kicks and labels, with this much data.
const waitingMax, waitingBytesMax = 16_384, 32 << 20

var errStopped = errors.New("match stopped")

// dispatcher implements runtime.MatchDispatcher. As on Nakama, any goroutine may use it. Outside
// the match's callbacks its work waits for the next one, because the match's goroutine owns the
// authoritative.Dispatcher then.
type dispatcher struct {
	to    authoritative.Dispatcher
	node  *backend.Node // has the limits
	label atomic.Pointer[string]

	mu              sync.Mutex
	inside, stopped bool // inside is set while a callback runs
	waiting         []func()
	bytes           int
}

func (d *dispatcher) currentLabel() string { return *cmp.Or(d.label.Load(), new("")) }

func (d *dispatcher) begin() { d.setInside(true) }
func (d *dispatcher) end()   { d.setInside(false) }

func (d *dispatcher) setInside(inside bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.waiting {
		f()
	}
	d.inside, d.waiting, d.bytes = inside, nil, 0
}

func (d *dispatcher) stop() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stopped, d.waiting = true, nil
}

// queue keeps f until a callback begins or ends. The caller holds mu.
func (d *dispatcher) queue(size int, f func()) error {
	if d.stopped {
		return errStopped
	} else if len(d.waiting) == waitingMax || d.bytes+size > waitingBytesMax {
		return runtime.ErrDeferredBroadcastFull
	}
	d.waiting, d.bytes = append(d.waiting, f), d.bytes+size
	return nil
}

func (d *dispatcher) BroadcastMessage(
	op int64, data []byte, to []runtime.Presence, sender runtime.Presence, reliable bool,
) error {
	return d.broadcast(match.DataEvent{OpCode: op, Data: data, Reliable: reliable}, to, sender,
		true)
}

func (d *dispatcher) BroadcastMessageDeferred(
	op int64, data []byte, to []runtime.Presence, sender runtime.Presence, reliable bool,
) error {
	return d.broadcast(match.DataEvent{OpCode: op, Data: data, Reliable: reliable}, to, sender,
		false)
}

func (d *dispatcher) broadcast(
	e match.DataEvent, to []runtime.Presence, sender runtime.Presence, now bool,
) error {
	sessions, err := sessionsOf(to)
	if err == nil && sender != nil {
		var p authoritative.Player
		p, err = playerOf(sender)
		e.Session, e.Sender, e.Username = p.Session, p.User, p.Username
	}
	if err = cmp.Or(err, d.node.Limits().CheckData(len(e.Data))); err != nil {
		d.node.Note(err)
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if now && d.inside {
		d.to.Broadcast(e, sessions)
		return nil
	}
	later := e
	later.Data = bytes.Clone(e.Data)
	return d.queue(len(e.Data), func() { d.to.Broadcast(later, sessions) })
}

// SendMessageTo is like SendMessage, but an empty or nil list reaches nobody. Use it for a list
// that the game computes.
func SendMessageTo(d runtime.MatchDispatcher, to []runtime.Presence, name string, value any) error {
	if to == nil {
		to = []runtime.Presence{}
	}
	return SendMessage(d, name, value, to...)
}

func (d *dispatcher) MatchKick(presences []runtime.Presence) error {
	sessions, err := sessionsOf(presences)
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.queue(0, func() {
		for _, id := range sessions {
			d.to.Kick(id)
		}
	})
}

func (d *dispatcher) MatchLabelUpdate(label string) error {
	if len(label) > authoritative.LabelBytesMax {
		return runtime.ErrMatchLabelTooLong
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.label.Store(&label)
	return d.queue(len(label), func() { d.to.SetLabel(label) })
}

// ResultDispatcher is implemented by every runtime.MatchDispatcher of Throng.
type ResultDispatcher interface {
	// MatchResult sets the text that players receive when the match ends.
	MatchResult(result string) error
}

func (d *dispatcher) MatchResult(result string) error {
	if err := authoritative.CheckResult(result); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.queue(len(result), func() { d.to.SetResult(result) })
}
