package party

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// partyID returns the id of test party i.
func partyID(i int) grid.ID { return grid.ID{0xaa, 15: byte(i + 1)} }

// caller returns the caller for test session i.
func caller(i int) *grid.Caller {
	user := grid.ID{1, 15: byte(i + 1)}
	return &grid.Caller{User: user, Username: string(rune('a' + i)),
		Session: grid.SessionIDOf(int64(i+1), grid.SlotOf(user[:])), Origin: grid.OriginOf(1, 1), Conn: uint64(i)}
}

func sessionOf(i int) grid.SessionID { return caller(i).Session }

// world holds the parties, and simulates user slots that reply with a delay.
type world struct {
	*Parties
	stamp int64
	asked map[grid.SessionID][]message // pending messages to the users' slots
	on    map[string]bool              // presences according to the users' slots, by stream key and session
	told  []message                    // pending presence updates to the parties
	ended map[grid.SessionID]bool
	lists lists

	pushed []push
}

type message struct {
	kind    grid.Kind
	session grid.SessionID
	key     string
	on      bool
}

type push struct {
	kind grid.Kind
	to   grid.SessionID // 0 for a broadcast on the stream
	body []byte
}

func newWorld() *world {
	return &world{Parties: New(), asked: map[grid.SessionID][]message{}, on: map[string]bool{},
		ended: map[grid.SessionID]bool{}, lists: lists{directory.New()}}
}

// turn advances the time by 1 µs, and returns the context for applying the next command.
func (w *world) turn() *grid.Turn {
	w.stamp++
	return &grid.Turn{Stamp: w.stamp, Outbox: w, Effects: new(grid.Effects), FeatureLevel: 2}
}

func (w *world) took(t *grid.Turn) {
	w.pushed = nil
	for _, p := range t.Effects.Pushes {
		w.pushed = append(w.pushed, push{p.Kind, p.To.Session, slices.Clone(t.Effects.Of(p.Body))})
	}
}

// lists is a grid.Outbox that applies listing updates directly to a directory.
type lists struct{ *directory.Directory }

// Send implements grid.Outbox.
func (l lists) Send(_ grid.Slot, kind grid.Kind, body []byte) {
	if _, err := l.Apply(new(grid.Turn), kind, body, nil); err != nil {
		panic(err)
	}
}

// Send implements grid.Outbox.
func (w *world) Send(to grid.Slot, kind grid.Kind, body []byte) {
	if kind&0xff00 == directory.Feature.Kinds {
		w.lists.Send(to, kind, body)
		return
	}
	in := pack.NewCursor(body)
	in.Array()
	user, _ := grid.ReadUser(&in)
	s, err := grid.ReadSession(&in)
	if err != nil || to != grid.SlotOf(user[:]) {
		panic("a message to the slot of somebody else")
	}
	w.asked[s] = append(w.asked[s], message{kind: kind, session: s, key: string(in.Bytes())})
}

// answer handles the oldest pending message to a user's slot, as package session would.
func (w *world) answer(s grid.SessionID, full bool) {
	if len(w.asked[s]) == 0 {
		return
	}
	m := w.asked[s][0]
	w.asked[s] = w.asked[s][1:]
	at := m.key + string(pack.AppendUint(nil, uint64(s)))
	switch m.on = m.kind == session.KindAdmit && !full && !w.ended[s]; {
	case m.kind == session.KindAdmit:
		w.on[at] = m.on
	case m.kind == session.KindSeek:
		if !w.ended[s] {
			return
		}
	case !w.on[at]:
		return
	default:
		delete(w.on, at)
	}
	w.told = append(w.told, m)
}

// end ends a session: it leaves all streams.
func (w *world) end(s grid.SessionID) {
	w.ended[s] = true
	for i := range 2 {
		key := Key(partyID(i))
		if at := key + string(pack.AppendUint(nil, uint64(s))); w.on[at] {
			delete(w.on, at)
			w.told = append(w.told, message{session: s, key: key})
		}
	}
}

// tick advances the clock by pollInterval, so that parties check whether their requesters' sessions still exist.
func (w *world) tick() {
	w.stamp += pollInterval.Microseconds()
	for w.Due() <= w.stamp {
		w.Tick(w.turn())
	}
}

// hear delivers the oldest pending presence update to the parties.
func (w *world) hear() {
	if len(w.told) == 0 {
		return
	}
	m := w.told[0]
	w.told = w.told[1:]
	t := w.turn()
	if !m.on {
		w.Gone(t, []byte(m.key), m.session)
	} else if by := callerOf(m.session); w.Came(t, []byte(m.key), by.User, by.Address, by.Names) != nil {
		// The party rejected the session, so the user's slot must remove it from the stream.
		w.asked[m.session] = append(w.asked[m.session], message{session.KindLeave, m.session, m.key, false})
	}
	w.took(t)
}

func callerOf(s grid.SessionID) *grid.Caller {
	i := 0
	for sessionOf(i) != s {
		i++
	}
	return caller(i)
}

// do prepares and executes a request, and returns its reply.
func (w *world) do(by *grid.Caller, kind grid.Kind, r grid.Request) (reply []byte, err error) {
	in := pack.NewCursor(r.Append(nil))
	n := r.Fields()
	var body []byte
	if kind == KindJoin {
		q, err := readRequest[Request](&in, n)
		if err != nil {
			return nil, err
		}
		kind = KindTake
		body = appendCommand(nil, commandOf(by, q.Party))
	} else if kind == KindAccept {
		q, err := readRequest[MemberRequest](&in, n)
		if err != nil {
			return nil, err
		}
		kind = KindLetIn
		body = appendMemberCommand(nil, memberCommand{commandOf(by, q.Party), q.Session})
	} else {
		for _, op := range Feature.Ops(grid.Services{}) {
			if op.Kind == kind {
				if _, body, err = op.Accept(by, &in, n, nil); err != nil {
					return nil, err
				}
			}
		}
	}
	if kind == KindGet {
		return w.Query(kind, body, nil)
	}
	t := w.turn()
	reply, err = w.Apply(t, kind, body, nil)
	clear(body) // Apply must not retain the body
	w.took(t)
	return reply, err
}

// get returns party i as a backend sees it, and whether it exists.
func (w *world) get(i int) (Party, bool) {
	server := caller(99)
	server.Server = true
	reply, err := w.do(server, KindGet, &Request{partyID(i)})
	if err != nil {
		return Party{}, false
	}
	return gridtest.Whole(reply, Decode), true
}
