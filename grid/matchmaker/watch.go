package matchmaker

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// watches lists the sessions and parties that the ticket pool has subscribed to in this slot. The
// slot reports their changes to the pool. A session stays watched until it ends, which is cheaper
// than unsubscribing after every ticket.
type watches struct {
	sessions btree.Set[grid.SessionID]
	parties  btree.Set[string] // party id and ticket number; see watchKey
}

func sendOfSession(t *grid.Turn, to grid.Slot, kind grid.Kind, user grid.ID, at grid.Address) {
	t.Scratch = appendAddress(pack.AppendArray(t.Scratch[:0], addressFields), user, at)
	t.Outbox.Send(to, kind, t.Scratch)
}

const addressFields = 4

func appendAddress(b []byte, user grid.ID, at grid.Address) []byte {
	b = grid.AppendSession(pack.AppendBytes(b, user[:]), at.Session)
	return pack.AppendUint(pack.AppendUint(b, uint64(at.Origin)), at.Conn)
}

func readAddress(in *pack.Cursor) (user grid.ID, at grid.Address, err error) {
	if user, err = grid.ReadUser(in); err == nil {
		at.Session, err = grid.ReadSession(in)
	}
	at.Origin, at.Conn = grid.Origin(in.Uint()), in.Uint()
	return user, at, err
}

// applySessionMessage handles the pool's request to watch a session, or a user's slot's report that
// the session has moved or ended.
func (p *pool) applySessionMessage(t *grid.Turn, kind grid.Kind, in *pack.Cursor) error {
	more := in.Fields(addressFields)
	user, at, err := readAddress(in)
	names, more := grid.ReadLastNames(in, more)
	if err = cmp.Or(err, in.End(more)); err != nil {
		return err
	}
	if kind == kindWatch {
		p.watch(t, user, at)
		if t.Users != nil && t.Users.Names(user) != names {
			p.NamesChanged(t, user, at.Session, t.Users.Names(user))
		}
		return nil
	}
	switch x, found := p.playerOf(Member{Session: at.Session, User: user}); {
	case !found:
	case kind == kindEnded:
		p.deletePlayer(t, x)
	case x.due != 0:
		x.at = at
		p.pushMatch(t, x)
	default:
		x.at = at
		p.put(x)
	}
	return nil
}

// watch subscribes the ticket pool to a session's changes. It notifies the pool at once if the
// session has already ended or changed its address.
func (w *watches) watch(t *grid.Turn, user grid.ID, expected grid.Address) {
	at, found := t.Addresses.OfSession(user, expected.Session)
	if !found {
		sendOfSession(t, Home(), kindEnded, user, expected)
		return
	}
	if w.sessions.Insert(at.Session); at != expected {
		sendOfSession(t, Home(), kindMoved, user, at)
	}
}

// Resumed sends the ticket pool a watched session's new address. It implements grid.Tickets.
func (w *watches) Resumed(t *grid.Turn, user grid.ID, at grid.Address) {
	if w.sessions.Contains(at.Session) {
		sendOfSession(t, Home(), kindMoved, user, at)
	}
}

// Ended notifies the ticket pool that a watched session has ended. It implements grid.Tickets.
func (w *watches) Ended(t *grid.Turn, user grid.ID, session grid.SessionID) {
	if w.sessions.Contains(session) {
		w.sessions.Delete(session)
		sendOfSession(t, Home(), kindEnded, user, grid.Address{Session: session})
	}
}

func slotOfParty(id grid.ID) grid.Slot { return grid.SlotOf(party.Key(id)) }

func sendOfParty(t *grid.Turn, to grid.Slot, kind grid.Kind, id grid.ID, ticket int64) {
	t.Scratch = pack.AppendInt(pack.AppendBytes(pack.AppendArray(t.Scratch[:0], 2), id[:]), ticket)
	t.Outbox.Send(to, kind, t.Scratch)
}

// watchParty asks the party's slot to notify the pool when the party's members differ from the
// ticket's.
func (e *entry) watchParty(t *grid.Turn) {
	b := pack.AppendInt(pack.AppendBytes(pack.AppendArray(t.Scratch[:0], 4), e.party[:]), e.number)
	t.Scratch = appendList(pack.AppendBytes(b, e.ID[:]), e.members,
		func(b []byte, m Member) []byte { return grid.AppendSession(b, m.Session) })
	t.Outbox.Send(slotOfParty(e.party), kindWatchParty, t.Scratch)
}

// partyWatchBytes is the length of a watched party's key: a party id and a ticket number.
const partyWatchBytes = len(grid.ID{}) + 8

func watchKey(id grid.ID, ticket int64) string {
	return string(binary.BigEndian.AppendUint64(id[:], uint64(ticket)))
}

// applyPartyMessage handles the pool's request to start or stop watching a party, or a report that
// the party's members have changed.
func (p *pool) applyPartyMessage(t *grid.Turn, kind grid.Kind, in *pack.Cursor) error {
	in.Fields(2)
	id, err := readID(in)
	number := in.Int()
	switch err = cmp.Or(err, in.Err()); {
	case err != nil:
	case kind == kindRegrouped:
		p.remove(t, number)
	case kind == kindUnwatchParty:
		p.parties.Delete(watchKey(id, number))
	default:
		err = p.watchParty(t, id, number, in)
	}
	return err
}

// watchParty subscribes the ticket pool to a party's changes, and notifies the members of their new
// ticket. If the members have already changed, it cancels the ticket instead.
func (w *watches) watchParty(t *grid.Turn, id grid.ID, number int64, in *pack.Cursor) error {
	ticket, err := readID(in)
	if err != nil {
		return err
	}
	expected, err := readList(in, grid.ReadSession)
	if err != nil {
		return err
	}
	members := t.Addresses.OfParty([]byte(party.Key(id)))
	if len(members) != len(expected) || slices.ContainsFunc(members,
		func(at grid.Address) bool { return !slices.Contains(expected, at.Session) }) {
		sendOfParty(t, Home(), kindRegrouped, id, number)
		return nil
	}
	w.parties.Insert(watchKey(id, number))
	for _, at := range members {
		if t.Effects != nil && at.Session != expected[0] {
			b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), party.Key(id))
			t.Effects.Push(at, KindQueued, pack.AppendBytes(b, ticket[:]))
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
