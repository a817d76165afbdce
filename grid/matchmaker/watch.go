package matchmaker

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/party"
)

// watches lists the sessions and parties that the ticket pool has subscribed to in this slot. The
// slot reports their changes to the pool. A session stays watched until it ends, which is cheaper
// than unsubscribing after every ticket.
type watches struct {
	sessions btree.Set[grid.SessionID]
	parties  btree.Set[string] // party id and ticket number; see watchKey
}

// sessionMessage is the pool's request to watch a session, or a user's slot's report that the
// session has moved or ended.
//
//codec:generate command
type sessionMessage struct {
	user  grid.ID      `codec:"user"`
	at    grid.Address `codec:"inline"`
	names grid.Names   `codec:"omitempty,view"` // only in kindWatch
}

func sendOfSession(t *grid.Turn, kind grid.Kind, user grid.ID, at grid.Address) {
	t.Scratch = appendSessionMessage(t.Scratch[:0], sessionMessage{user: user, at: at})
	t.Outbox.Send(Home(), kind, t.Scratch)
}

func (p *pool) moved(t *grid.Turn, m sessionMessage) error {
	x, found := p.playerOf(Member{Session: m.at.Session, User: m.user})
	for _, number := range x.tickets {
		if m.at.Conn == grid.NoConn {
			p.note(number)
		} else if x.away() {
			p.note(-number)
		}
	}
	if x.at = m.at; x.due != 0 {
		p.pushMatch(t, x)
	} else if found {
		p.put(x)
	}
	return nil
}

func (p *pool) sessionEnded(t *grid.Turn, m sessionMessage) error {
	if x, found := p.playerOf(Member{Session: m.at.Session, User: m.user}); found {
		p.deletePlayer(t, x)
	}
	return nil
}

// watch subscribes the ticket pool to a session's changes. It notifies the pool at once if the
// session has already ended, or changed its address or names.
func (w *watches) watch(t *grid.Turn, m sessionMessage) error {
	at, found := t.Addresses.OfSession(m.user, m.at.Session)
	if t.FeatureLevel >= grid.AwayLevel && !t.Sessions.Attached(m.user) {
		at.Conn = grid.NoConn
	}
	if !found {
		sendOfSession(t, kindEnded, m.user, m.at)
	} else if w.sessions.Insert(at.Session); at != m.at {
		sendOfSession(t, kindMoved, m.user, at)
	}
	if t.Users != nil && t.Users.Names(m.user) != m.names {
		w.NamesChanged(t, m.user, m.at.Session, t.Users.Names(m.user))
	}
	return nil
}

// Resumed sends the ticket pool a watched session's new address. It implements grid.Tickets.
func (w *watches) Resumed(t *grid.Turn, user grid.ID, at grid.Address) {
	if w.sessions.Contains(at.Session) {
		sendOfSession(t, kindMoved, user, at)
	}
}

// Ended notifies the ticket pool that a watched session has ended. It implements grid.Tickets.
func (w *watches) Ended(t *grid.Turn, user grid.ID, session grid.SessionID) {
	if w.sessions.Contains(session) {
		w.sessions.Delete(session)
		sendOfSession(t, kindEnded, user, grid.Address{Session: session})
	}
}

func slotOfParty(id grid.ID) grid.Slot { return grid.SlotOf(party.Key(id)) }

// partyTicket is the body of kindUnwatchParty and kindRegrouped.
//
//codec:generate command
type partyTicket struct {
	party  grid.ID `codec:"id"`
	number int64
}

//codec:generate command
type watchPartyMessage struct {
	partyTicket `codec:"inline"`
	ticket      grid.ID          `codec:"id"`
	sessions    []grid.SessionID // the members on the ticket, leader first
}

func sendOfParty(t *grid.Turn, to grid.Slot, kind grid.Kind, id grid.ID, ticket int64) {
	t.Scratch = appendPartyTicket(t.Scratch[:0], partyTicket{id, ticket})
	t.Outbox.Send(to, kind, t.Scratch)
}

// watchParty asks the party's slot to notify the pool when the party's members differ from the
// ticket's.
func (e *entry) watchParty(t *grid.Turn) {
	m := watchPartyMessage{partyTicket: partyTicket{e.party, e.number}, ticket: e.ID}
	for _, member := range e.members {
		m.sessions = append(m.sessions, member.Session)
	}
	t.Scratch = appendWatchPartyMessage(t.Scratch[:0], m)
	t.Outbox.Send(slotOfParty(e.party), kindWatchParty, t.Scratch)
}

// partyWatchBytes is the length of a watched party's key: a party id and a ticket number.
const partyWatchBytes = len(grid.ID{}) + 8

func watchKey(id grid.ID, ticket int64) string {
	return string(binary.BigEndian.AppendUint64(id[:], uint64(ticket)))
}

// regrouped cancels a ticket whose party's members have changed.
func (p *pool) regrouped(t *grid.Turn, m partyTicket) error {
	p.remove(t, m.number)
	return nil
}

func (w *watches) unwatchParty(_ *grid.Turn, m partyTicket) error {
	w.parties.Delete(watchKey(m.party, m.number))
	return nil
}

// watchParty subscribes the ticket pool to a party's changes, and notifies the members of their new
// ticket. If the members have already changed, it cancels the ticket instead.
func (w *watches) watchParty(t *grid.Turn, m watchPartyMessage) error {
	members := t.Addresses.OfParty([]byte(party.Key(m.party)))
	if len(members) != len(m.sessions) || slices.ContainsFunc(members,
		func(at grid.Address) bool { return !slices.Contains(m.sessions, at.Session) }) {
		sendOfParty(t, Home(), kindRegrouped, m.party, m.number)
		return nil
	}
	w.parties.Insert(watchKey(m.party, m.number))
	for _, at := range members {
		if e := t.Effects; e != nil && at.Session != m.sessions[0] {
			e.Push(at, KindQueued, appendQueued(e.Begin(), Queued{m.party, m.ticket}))
		}
	}
	return nil
}

// Regrouped asks the ticket pool to remove a party's tickets, because the party's members have
// changed. It implements grid.Tickets.
func (w *watches) Regrouped(t *grid.Turn, id grid.ID) {
	var void []string
	w.parties.Ascend(string(id[:]), func(key string) bool {
		is := strings.HasPrefix(key, string(id[:]))
		if is {
			void = append(void, key)
		}
		return is
	})
	for _, key := range void {
		w.parties.Delete(key)
		number := binary.BigEndian.Uint64([]byte(key[len(id):]))
		sendOfParty(t, Home(), kindRegrouped, id, int64(number))
	}
}
