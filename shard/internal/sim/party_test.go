package sim

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// parties is the number of concurrent parties. Their IDs are never reused.
const parties = 2

// newParty generates a new party ID and stores it at index i, replacing the previous party.
func (w *world) newParty(i int) grid.ID {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.partiesDrawn++
	w.parties[i] = grid.ID{0: 0xaa}
	binary.BigEndian.PutUint64(w.parties[i][8:], w.partiesDrawn)
	return w.parties[i]
}

func (w *world) party(i int) grid.ID {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.parties[i]
}

// gather performs a random party operation. Most fail, because the party has ended or the player is not its leader.
func (p *player) gather() {
	i := p.rand.IntN(parties)
	id := p.w.party(i)
	target := p.w.players[p.rand.IntN(len(p.w.players))].session()
	one, about := &party.Request{Party: id}, &party.MemberRequest{Party: id, Session: target}
	settings := party.Settings{Open: p.rand.IntN(2) == 0, Size: 3}
	switch dice := p.rand.IntN(14); dice {
	case 0:
		p.send(party.KindLeave, one)
	case 1:
		p.send(party.KindClose, one)
	case 2:
		p.send(party.KindUpdate, &party.SettingsRequest{Party: id, Settings: settings})
	case 3, 4, 5, 6:
		if kind := party.KindAccept + grid.Kind(dice-3); target != 0 && kind == party.KindAccept {
			_, _ = p.serve(kind, about)
		} else if target != 0 && kind <= party.KindPromote {
			p.send(kind, about)
		}
	case 7:
		p.caller.Server = true // a backend sees every party
		if reply, err := p.ask(grid.Leader, party.KindGet, one); err == nil {
			p.w.membersOf(reply)
		}
		p.caller.Server = false
		p.checkEnding(id)
	case 8, 9:
		id = p.w.newParty(i)
		p.send(party.KindCreate, &party.SettingsRequest{Party: id, Settings: settings})
	default:
		p.join(one)
	}
}

// checkEnding checks that the reason for the player's removal from a party, if there is one, concerns that party.
func (p *player) checkEnding(id grid.ID) {
	if reply, err := p.ask(grid.Leader, session.KindEnding, &session.EndingRequest{Key: party.Key(id)}); err == nil {
		r, err := session.DecodeRefused(new(pack.NewCursor(reply)))
		p.w.failIf(err != nil || r.Key != party.Key(id) ||
			!strings.HasPrefix(r.Reason, "party.") && r.Reason != "session.replaced",
			"party %v has the ending %+v: %v", id, r, err)
	}
}

// send runs a command at the slot of a party.
func (p *player) send(kind grid.Kind, r request) {
	slot, _, body := p.prepare(kind, r)
	p.attempt(kind, slot, grid.RequestID{}, body)
}

// session returns the player's session; 0 if none is known.
func (p *player) session() grid.SessionID {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.at.Session
}

// join asks to join a party.
func (p *player) join(r *party.Request) {
	if _, err := p.serve(party.KindJoin, r); err == nil {
		p.w.count("parties joined", 1)
	}
}

// membersOf returns a party's members, and checks that they are distinct and include the leader.
func (w *world) membersOf(reply []byte) (all []grid.SessionID) {
	in := pack.NewCursor(reply)
	is, err := party.Decode(&in)
	w.failIf(err != nil, "decode a party: %v", err)
	for _, m := range is.Members {
		all = append(all, m.Session)
	}
	slices.Sort(all)
	w.failIf(!slices.Contains(all, is.Leader) || len(slices.Compact(slices.Clone(all))) < len(all),
		"party %v is led by %v, of the members %v", is.ID, is.Leader, all)
	w.count("parties looked at", 1)
	return all
}

// strays describes a party whose members differ from the sessions on its stream, or returns "".
func (w *world) strays(on map[string][]grid.SessionID) string {
	for i := range parties {
		if id := w.party(i); on[party.Key(id)] == nil {
			on[party.Key(id)] = []grid.SessionID{}
		}
	}
	p := w.players[0]
	p.caller.Server = true
	defer func() { p.caller.Server = false }()
	for key, want := range on {
		if grid.StreamKind(key[0]) != grid.StreamParty {
			continue
		}
		reply, ok := p.read(grid.Linearizable, party.KindGet, &party.Request{Party: grid.ID([]byte(key[1:]))})
		if !ok {
			return "a party cannot be read"
		}
		got := []grid.SessionID{}
		if reply != nil {
			got = w.membersOf(reply)
		}
		slices.Sort(want)
		if !slices.Equal(got, want) {
			return fmt.Sprintf("in party %x are the sessions %v; on its stream are %v", key[1:], got, want)
		}
	}
	return ""
}
