package sim

import (
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

const players = 4

// player simulates a user with one session at a time, and the gateway logic of package netio.
type player struct {
	*client
	number     int
	user       grid.ID
	needsSeats bool  // never resume a session that may have been removed from its matches
	home       *node // if set, the only gateway that the player uses
	registered bool  // the player's account exists
	rooms      [rooms]*roomLog
	// signals holds the signals received on this connection.
	signals map[string]bool
	secret  [16]byte // secret for resuming the session, or zero if there is none
	spare   uint64   // counter for generating unique secrets
	// resumable is the time until which a resume is guaranteed to succeed, or zero if unknown.
	resumable time.Time
	// contested is set if an earlier request to resume the session may still be in flight. If that request is applied
	// late, it changes the session's secret to a value that the player no longer has.
	contested bool
	// lostOpen is set if an earlier request to open a session may still be in flight. If that request is applied after
	// the player's current gateway has died, it removes the player's current session from its matches.
	lostOpen bool
	doubts   uint64  // count of possible push losses when the session was last verified
	echo     string  // last match data addressed to this session
	scored   int64   // the last score that was submitted
	scores   []int64 // possible current scores of the player's record
	recorded bool    // a score was acknowledged, so that record must exist
	// intercept, if set, gets each push first, and reports whether it has handled the push.
	intercept func(pushed) bool
	// atGateway, if set, gets each push before the client's link can drop or reorder it. It runs with mu held.
	atGateway func(pushed)

	// The fields below are guarded by mu. The nodes' goroutines append pushes to the inbox, and the player's goroutine
	// writes the rest.
	mu    sync.Mutex
	gate  *node // the player's gateway, or nil if disconnected
	life  *life // the gateway's process
	at    grid.Address
	on    map[string]bool // streams that the session is on, as far as the gateway knows
	stale bool            // the session's streams may have changed and must be rechecked
	inbox []pushed
}

type pushed struct {
	kind grid.Kind
	body []byte
}

// conn returns a connection number that is unique in the simulation.
func (w *world) conn() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.conns++
	return w.conns
}

func (w *world) newPlayer(n int) *player {
	p := &player{client: w.newClient(uint64(50+n), newNumbers(byte(50+n))),
		number: n, user: identity(n).User(), on: make(map[string]bool)}
	p.patient, p.caller = true, grid.Caller{User: p.user, Client: p.numbers.id}
	for i := range p.rooms {
		p.rooms[i] = newRoomLog(p, i)
	}
	w.pushes.add(p)
	return p
}

// linkFault is what a client's link does to a push.
type linkFault int

const (
	arrivesInOrder linkFault = iota
	overtakesOne
	isDropped
)

// push queues a push if it is addressed to the current connection.
func (p *player) push(n *node, push *push, link linkFault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	to, me := push.to, &grid.Listener{Session: p.at.Session, User: p.user}
	mine := p.on[string(push.stream)] && push.audience.Has(me)
	if to.Session != 0 {
		mine = p.at.Origin == to.Origin && p.at.Conn == to.Conn
	}
	if p.gate != n || !mine {
		return
	}
	if push.kind == session.KindMoved {
		p.stale = true
		return
	}
	if p.atGateway != nil {
		p.atGateway(push.pushed)
	}
	if link == isDropped {
		return
	}
	p.inbox = append(p.inbox, push.pushed)
	if n := len(p.inbox); link == overtakesOne && n > 1 {
		p.inbox[n-1], p.inbox[n-2] = p.inbox[n-2], p.inbox[n-1]
	}
}

// connected reports whether the player's gateway still serves the connection. If not, it marks the player as
// disconnected.
func (p *player) connected() bool {
	p.mu.Lock()
	gate, life := p.gate, p.life
	p.mu.Unlock()
	if gate == nil {
		return false
	}
	if now := gate.gateway(); now == life {
		return p.bound()
	}
	if at, _ := gate.running(); at != nil {
		p.cut() // an isolated or stopping gateway closes its connections
	} else {
		p.lose(life)
	}
	return false
}

// bound reports whether the session is still attached to this connection. If pushes may have been lost, it queries the
// user's slot and also refreshes the session's rooms. If that query fails, bound returns true.
func (p *player) bound() bool {
	doubts := p.life.doubts.Load()
	p.mu.Lock()
	stale := p.stale
	p.stale = false
	p.mu.Unlock()
	if doubts == p.doubts && !stale {
		return true
	}
	r := session.ConfirmRequest{User: p.user, Session: p.at.Session, Origin: p.at.Origin, Conn: p.at.Conn}
	p.node = p.gate.index
	reply, err := p.query(grid.Leader, grid.SlotOf(p.user[:]), session.KindBound, fields(&r))
	if err != nil { // retry the check on the next call
		p.mu.Lock()
		p.stale = true
		p.mu.Unlock()
		return true
	}
	p.doubts = doubts
	in := pack.NewCursor(reply)
	b, err := session.DecodeBoundReply(&in)
	p.w.failIf(err != nil, "decode whether a session is bound: %v", err)
	if b.Why == session.Bound {
		p.caller.Shadowed = b.Shadowed
		for _, r := range p.rooms {
			p.enter(r, slices.Contains(b.Keys, r.key))
		}
	}
	p.ended(b.Why)
	return b.Why == session.Bound
}

// ended closes the connection if the session was detached or has ended.
func (p *player) ended(why session.Reason) {
	p.w.log.Debug("player", "user", p.number, "connection", p.at.Conn, "hears", why)
	switch why {
	case session.Bound:
		return
	case session.Detached: // the detach time is unknown, so a resume may fail
		p.lose(nil)
	default:
		p.lose(nil)
		p.secret = [16]byte{}
	}
}

// lose drops the connection to a gateway process and discards any unread pushes.
func (p *player) lose(by *life) {
	p.resumable = time.Time{}
	if by != nil && !p.contested {
		p.resumable = by.servedUntil().Add(grace - p.w.apart() - time.Second)
	}
	p.mu.Lock()
	p.gate, p.inbox = nil, nil
	p.mu.Unlock()
	for _, r := range p.rooms {
		r.reader.Lost()
	}
}

// play performs one random player action.
func (p *player) play() {
	if !p.connected() && !p.connect() {
		return
	}
	r := p.room()
	switch p.rand.IntN(20) {
	case 0:
		p.cut()
	case 1:
		p.track(session.KindUntrack, r)
	case 2:
		if p.rand.IntN(3) == 0 {
			p.end()
		}
	case 3, 4:
		p.track(session.KindTrack, r)
	case 5:
		r.change()
	case 6:
		r.signal()
	case 7:
		r.ask()
	case 8:
		p.moved(r)
	case 9, 10, 11:
		p.gather()
	case 12:
		p.deal()
	case 13:
		p.compete()
	case 14:
		p.score()
		p.enterCup()
	default:
		if p.on[r.key] {
			r.send()
		} else {
			p.track(session.KindTrack, r)
		}
	}
	if p.rand.IntN(3) == 0 && p.connected() {
		p.queue()
	}
	if p.rand.IntN(6) == 0 && p.connected() {
		p.visitHosted()
	}
	p.listen()
}

// room picks a random room, rarely one that the player may not enter.
func (p *player) room() *roomLog {
	n := p.rand.IntN(rooms)
	if n == 2 && p.number > 1 && p.rand.IntN(8) > 0 {
		n = 0
	}
	return p.rooms[n]
}

// listen processes the queued pushes and fetches any missed chat messages.
func (p *player) listen() {
	p.mu.Lock()
	all := p.inbox
	p.inbox = nil
	p.mu.Unlock()
	for _, x := range all {
		if p.intercept != nil && p.intercept(x) {
			continue
		}
		switch x.kind {
		case session.KindEnded:
			in := pack.NewCursor(x.body)
			why, err := session.DecodeEnded(&in)
			p.w.failIf(err != nil, "decode the end of a session: %v", err)
			p.ended(why)
		case session.KindRefused:
			in := pack.NewCursor(x.body)
			r, err := session.DecodeRefused(&in)
			p.w.failIf(err != nil || !grid.StreamKind(r.Key[0]).Closed(),
				"a stream refused a session: %x", x.body)
		case chat.KindMessage, chat.KindChanged:
			in := pack.NewCursor(x.body)
			e, err := chat.DecodeMessageEvent(&in)
			p.w.failIf(err != nil, "decode a push: %v", err)
			for _, r := range p.rooms {
				if r.key == e.Key {
					r.heard(x.kind, e.Message)
				}
			}
		case chat.KindSignaled:
			in := pack.NewCursor(x.body)
			e, err := chat.DecodeSignalEvent(&in)
			p.w.failIf(err != nil, "decode a signal: %v", err)
			p.w.failIf(p.signals[e.Content], "%v was given the signal %q twice", p.user, e.Content)
			p.signals[e.Content] = true
		case hosted.KindChanged:
			p.w.sawHost(x.body)
		case matchmaker.KindMatched:
			p.heardMatch(x.body)
		case match.KindData:
			p.played(x.body)
		case chat.KindAt:
			in := pack.NewCursor(x.body)
			e, err := chat.DecodeAtEvent(&in)
			p.w.failIf(err != nil, "decode the last number of a room: %v", err)
			for _, r := range p.rooms {
				if r.key == e.Key {
					r.reader.At(e.Last)
				}
			}
		}
	}
	for _, r := range p.rooms {
		r.follow()
	}
}

// connect connects to a random gateway and resumes the previous session or opens a new one.
func (p *player) connect() bool {
	if !p.register() {
		return false
	}
	gate := p.w.nodes[p.rand.IntN(len(p.w.nodes))]
	if p.home != nil {
		gate = p.home
	}
	life := gate.gateway()
	if life == nil {
		return false
	}
	at := grid.Address{Origin: life.at.Shards.Origin(), Conn: p.w.conn()}
	next := p.nextSecret()
	keys, ok, gone := []string(nil), false, true
	if p.lostOpen && p.needsSeats {
		p.secret = [16]byte{}
	}
	if p.secret != ([16]byte{}) && p.rand.IntN(4) > 0 {
		keys, ok, gone = p.resume(gate, &at, next)
	}
	if gone {
		ok = p.open(gate, &at, next)
	}
	if !ok {
		p.detach(gate, life, at)
		return false
	}
	p.secret, p.doubts, p.caller.Address = next, 0, at
	p.signals = make(map[string]bool)
	p.mu.Lock()
	p.gate, p.life, p.at = gate, life, at
	p.on = make(map[string]bool)
	for _, k := range keys {
		p.on[k] = isModelled(k)
	}
	p.mu.Unlock()
	for _, r := range p.rooms {
		r.reader.Connected(0)
	}
	if p.rand.IntN(2) == 0 { // sometimes confirm receipt of the new resume secret
		r := session.ConfirmRequest{User: p.user, Session: at.Session, Origin: at.Origin, Conn: at.Conn}
		p.command(gate, session.KindConfirm, fields(&r))
	}
	return true
}

func (p *player) nextSecret() (s [16]byte) {
	p.spare++
	copy(s[:], p.user[:8])
	binary.BigEndian.PutUint64(s[8:], p.spare)
	return s
}

// resume attaches the session to a new connection. It fails if the session has ended or the outcome is unknown. After
// an unknown outcome, the connection must not open another session.
func (p *player) resume(
	gate *node, at *grid.Address, next [16]byte,
) (keys []string, ok, gone bool) {
	at.Session = p.at.Session
	r := session.ResumeRequest{User: p.user, Session: at.Session, Origin: at.Origin, Conn: at.Conn,
		Secret: session.SecretOf(p.secret[:]), Next: session.SecretOf(next[:])}
	a, fate := p.command(gate, session.KindResume, fields(&r))
	gone = fate == done && fault.Code(a.status) == fault.NotFound
	p.contested = p.contested || fate == unknown
	p.w.failIf(gone && time.Now().Before(p.resumable),
		"session %v of %v cannot be resumed, though its grace is not over", at.Session, p.user)
	if fate != done || a.status != 0 {
		return nil, false, gone
	}
	in := pack.NewCursor(a.body)
	reply, err := session.DecodeResumeReply(&in)
	p.w.failIf(err != nil, "decode a resume: %v", err)
	p.caller.Shadowed = reply.Shadowed // the gateway learns of a shadow ban from this reply
	p.w.count("sessions resumed", 1)
	if at.Origin.Node() != p.at.Origin.Node() {
		p.w.count("sessions resumed on another node", 1)
	}
	return reply.Keys, true, false
}

func (p *player) open(gate *node, at *grid.Address, next [16]byte) bool {
	r := session.OpenRequest{User: p.user, Origin: at.Origin, Conn: at.Conn, Known: session.ByIdentity,
		Secret: session.SecretOf(next[:])}
	a, fate := p.command(gate, session.KindOpen, fields(&r))
	p.lostOpen = p.lostOpen || fate == unknown
	if fate != done || a.status != 0 {
		return false
	}
	in := pack.NewCursor(a.body)
	reply, err := session.DecodeOpenReply(&in)
	p.w.failIf(err != nil, "decode an open: %v", err)
	p.caller.Shadowed = reply.Shadowed
	at.Session, p.contested = reply.Session, false
	p.lostOpen = p.lostOpen && !p.settled(p.tries)
	p.w.count("sessions", 1)
	return true
}

// command runs a gateway's command at the user's slot, without a request id.
func (p *player) command(gate *node, kind grid.Kind, body []byte) (answer, fate) {
	p.node = gate.index
	a, fate := p.attempt(kind, grid.SlotOf(p.user[:]), grid.RequestID{}, body)
	p.w.log.Debug("player", "user", p.number, "gateway", gate.index, "asks", fmt.Sprintf("%#x", uint16(kind)),
		"body", fmt.Sprintf("%x", body), "fate", fate, "status", a.status, "reply", fmt.Sprintf("%x", a.body))
	return a, fate
}

// cut drops the connection abruptly. A live gateway then detaches the session.
func (p *player) cut() {
	gate, life, at := p.gate, p.life, p.at
	p.lose(life)
	p.detach(gate, life, at)
}

// detach detaches the session of a closed connection in the background, retrying until it succeeds or the gateway dies.
// It also keeps repeating the command while earlier requests from the connection are in flight, since one of them could
// still open a session.
func (p *player) detach(gate *node, life *life, at grid.Address) {
	w, try := p.w, p.tries
	c := w.newClient(uint64(1000+at.Conn), newNumbers(3))
	c.node = gate.index
	r := session.DetachRequest{User: p.user, Origin: at.Origin, Conn: at.Conn,
		Grace: grace.Microseconds()}
	w.background.Go(func() {
		for {
			if now, number := gate.running(); now == nil || number != life.number {
				return // the cluster detaches a dead gateway's sessions
			}
			settled := p.settled(try)
			a, fate := c.attempt(session.KindDetach, grid.SlotOf(p.user[:]), grid.RequestID{}, fields(&r))
			w.log.Debug("orphan", "user", p.number, "gateway", gate.index, "connection", at.Conn,
				"settled", settled, "fate", fate, "reply", fmt.Sprintf("%x", a.body))
			if fate == done && settled || w.closing() || w.failed() != nil {
				return
			}
			time.Sleep(between(c.rand, 20*time.Millisecond, 220*time.Millisecond))
		}
	})
}

// request sends an idempotent client request through the player's gateway.
func (p *player) request(kind grid.Kind, r request) (answer, fate) {
	_, _, body := p.prepare(kind, r)
	return p.command(p.gate, kind, body)
}

// hides reports whether the player joins a room as hidden. Each room hides a different third of the players.
func (p *player) hides(room string) bool { return (p.number+int(room[len(room)-1]))%3 == 0 }

// track enters a room or leaves it.
func (p *player) track(kind grid.Kind, r *roomLog) {
	if r.closed() && kind == session.KindTrack {
		p.enterClosed(r)
		return
	}
	var q request = &session.TrackRequest{Key: r.key, Status: "here", Hidden: p.hides(r.key)}
	if kind == session.KindUntrack {
		q = &session.UntrackRequest{Key: r.key}
	}
	p.follow(r, kind == session.KindTrack, kind, q)
}

// moved acts as a backend that adds the session to a room or removes it.
func (p *player) moved(r *roomLog) {
	if r.closed() && !p.on[r.key] {
		return // a backend would bypass the private room's access check
	}
	p.caller.Server = true
	defer func() { p.caller.Server = false }()
	if p.on[r.key] {
		p.follow(r, false, session.KindLeave,
			&session.LeaveRequest{User: p.user, Session: p.at.Session, Key: r.key})
	} else {
		p.follow(r, true, session.KindJoin,
			&session.JoinRequest{User: p.user, Session: p.at.Session, Key: r.key, Hidden: p.hides(r.key)})
	}
}

// follow requests joining or leaving a room and records the result.
func (p *player) follow(r *roomLog, on bool, kind grid.Kind, q request) {
	a, fate := p.request(kind, q)
	switch {
	case fate != done: // membership is unknown, so reconnect
		p.cut()
	case a.status == 0:
		p.enter(r, on)
		r.reader.Missed()
	case fault.Code(a.status) == fault.FailedPrecondition, fault.Code(a.status) == fault.NotFound:
		// The session is over.
		p.cut()
		p.secret = [16]byte{}
	default:
		p.w.failIf(true, "track: status %d %q", a.status, a.body)
	}
}

// enter records whether the session is in a room.
func (p *player) enter(r *roomLog, is bool) {
	p.mu.Lock()
	was := p.on[r.key]
	p.on[r.key] = is
	p.mu.Unlock()
	if is && !was {
		r.reader.Missed()
	}
}

// end ends the session at once.
func (p *player) end() {
	_, fate := p.request(session.KindEnd, &session.EndRequest{})
	p.cut()
	p.resumable = time.Time{}
	if fate == done {
		p.secret = [16]byte{}
	}
}
