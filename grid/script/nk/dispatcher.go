package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/grid/share"
)

// One match callback may defer this many broadcasts, with this much data.
const deferredMax, deferredBytesMax = 16_384, 32 << 20

// broadcastSteps is about what a broadcast costs, in script instructions.
const broadcastSteps = 100

// DispatcherFunctions are the functions of the dispatcher that match callbacks receive. They
// require a prior call to Module.AttachMatch.
var DispatcherFunctions = []Function{
	{"broadcast_message", Nothing, broadcastNow},
	{"broadcast_message_deferred", Nothing, broadcastLater},
	{"match_kick", Matches, matchKick},
	{"match_label_update", Matches, matchLabelUpdate},
	{"match_result", Matches, matchResult},
	{"match_lock", Matches, matchLock},
	{"send_message", Nothing, sendMessage},
	{"read_message", Nothing, readMessage},
	{"reject_message", Nothing, rejectMessage},
}

// runningMatch is the authoritative match that a VM runs.
type runningMatch struct {
	authoritative.Dispatcher
	MatchBinding
	id       grid.ID
	values   map[string]int // read from each session's named messages in this callback
	defined  *definedMatch  // nil for a handler that is written by hand
	deferred []broadcast
	bytes    int       // of the deferred data
	scratch  [16]Value // lets presenceSessions read a short list without allocating
}

type broadcast struct {
	event match.DataEvent
	to    []grid.SessionID
}

// MatchBinding is what the module needs from the handler of its match.
type MatchBinding struct {
	Context Value // the table that the match's callbacks receive
	// Write reads the value of a named message.
	Write func(*share.Writer, Value)
	// Save and Load work inside a callback. They convert the match object of defineMatch to the
	// result of the handler's Save, and back to a copy of that object.
	Save func(Call) ([]byte, error)
	Load func(Call, []byte) (Value, error)
}

// AttachMatch dedicates the module to one authoritative match.
func (m *Module) AttachMatch(name string, id grid.ID, d authoritative.Dispatcher, b MatchBinding) {
	m.setSource(steplog.MatchFunction + name)
	m.match = &runningMatch{Dispatcher: d, MatchBinding: b, id: id}
}

// Surroundings returns the context of a defined match's running callback, or nil.
func (m *Module) Surroundings() *authoritative.Surroundings {
	if m.match == nil {
		return nil
	}
	return m.match.Surroundings()
}

// SendDeferred finishes a match callback, and sends the broadcasts that it deferred.
func (m *Module) SendDeferred() {
	for _, b := range m.match.deferred {
		m.match.Broadcast(b.event, b.to)
	}
	m.match.deferred = nil
	m.match.bytes = 0
	clear(m.match.values)
}

func broadcastNow(c Call) {
	b := c.readBroadcast()
	c.match.Broadcast(b.event, b.to)
}

func broadcastLater(c Call) {
	if len(c.match.deferred) == deferredMax {
		c.RaiseError("error deferring message broadcast: more than %d", deferredMax)
	}
	b := c.readBroadcast()
	if c.match.bytes+len(b.event.Data) > deferredBytesMax {
		c.RaiseError("error deferring message broadcast: more than %d bytes", deferredBytesMax)
	}
	c.match.deferred, c.match.bytes = append(c.match.deferred, b), c.match.bytes+len(b.event.Data)
}

func matchKick(c Call) {
	for _, id := range c.presenceSessions(1) {
		c.match.Kick(id)
	}
}

func matchLabelUpdate(c Call) {
	label := c.OptString(1, "")
	c.expect(len(label) <= authoritative.LabelBytesMax, 1, "expects a label of up to 2048 bytes")
	c.match.SetLabel(label)
	c.SetField(c.match.Context, "match_label", label)
}

func matchResult(c Call) {
	result := c.CheckKind(1, KindString).Text()
	c.check("", authoritative.CheckResult(result))
	c.match.Dispatcher.SetResult(result)
}

func matchLock(c Call) {
	c.match.Dispatcher.SetLocked(c.OptBool(1, true))
}

// readBroadcast reads the script's arguments for a match broadcast: the op code, data, recipients,
// sender and reliable flag.
func (c Call) readBroadcast() broadcast {
	e := match.DataEvent{OpCode: c.CheckInt64(1), Data: c.optionalBytes(2),
		Reliable: c.OptBool(5, true)}
	to := c.presenceSessions(3)
	c.check("", c.Limits().CheckData(len(e.Data)))
	if c.has(4) {
		f := fields{c.table(4).Table, c, 4}
		e.Session, e.Sender, e.Username = f.matchSession(), f.owner(), f.Field("username").Text()
	}
	c.Spend(broadcastSteps + len(e.Data)/16 + len(to))
	return broadcast{e, to}
}

// messageRecipients is like presenceSessions, but an explicit undefined, null or nil selects
// nobody, because that is the result of a failed lookup. Broadcasts cannot do the same, since games
// for Nakama pass those values for everyone.
func (c Call) messageRecipients(n int) []grid.SessionID {
	if c.ArgCount() >= n && !c.has(n) {
		return []grid.SessionID{}
	}
	return c.presenceSessions(n)
}

// presenceSessions returns the sessions in a list or map of presences. The result is nil only if
// the argument is nil.
func (c Call) presenceSessions(n int) []grid.SessionID {
	if !c.has(n) {
		return nil
	}
	presences := c.table(n).Table.AppendValues(c.match.scratch[:0])
	defer clear(c.match.scratch[:])
	all := make([]grid.SessionID, len(presences))
	for i, v := range presences {
		if v.Kind != KindTable && !c.JavaScript && c.table(n).Table.Len() == 0 {
			// Nakama reads this as an empty list, whereas an error would end the match.
			c.warn("a module passes one presence instead of a list, which selects nobody")
			return all[:0]
		}
		c.expect(v.Kind == KindTable, n, "expects a valid set of presences")
		all[i] = fields{v.Table, c, n}.matchSession()
	}
	return all
}

func (f fields) matchSession() grid.SessionID {
	id, err := grid.ParseID(alias.SessionText(f.Field("session_id").Text()))
	f.c.expect(err == nil, f.n, "expects each presence to have a valid session_id")
	return alias.AnySession(id)
}
