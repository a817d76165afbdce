package authoritative

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// partyPlayer is a Player for other hosts. Clients must not learn the ids of other players'
// parties.
//
//codec:generate append=appendPartyPlayer decode=readPartyPlayer
type partyPlayer struct {
	Player `codec:"inline"`
	party  string `codec:"omitempty"` // the bytes of its id
}

func withParty(p Player, party grid.ID) partyPlayer {
	if party == (grid.ID{}) {
		return partyPlayer{Player: p}
	}
	return partyPlayer{p, string(party[:])}
}

func (p *partyPlayer) partyID() (id grid.ID) {
	copy(id[:], p.party)
	return id
}

// applicantFields is the number of fields in an encoded Applicant.
const applicantFields = 5

func (a *Applicant) append(b []byte) []byte {
	b = appendPartyPlayer(b, withParty(a.Player, a.party))
	b = pack.AppendInt(pack.AppendString(b, a.Peer.Addr), a.Peer.Expires)
	return appendTexts(appendTexts(b, a.Peer.Vars), a.Metadata)
}

// appendSaved is like append for a checkpoint, which must not have the player's address.
func (a *Applicant) appendSaved(b []byte) []byte {
	saved := *a
	saved.Peer.Addr = ""
	return saved.append(b)
}

// attempt returns the message that asks a match to accept the applicant.
func (a *Applicant) attempt(id grid.ID) []byte {
	if !a.paced && !a.movable {
		return a.append(newMessage(askJoin, id, applicantFields))
	}
	b := a.append(newMessage(askJoin, id, applicantFields+2))
	b = pack.AppendBool(b, a.paced)
	return pack.AppendBool(b, a.movable)
}

func readApplicant(in *pack.Cursor) (a Applicant, err error) {
	p, err := readPartyPlayer(in)
	if err != nil {
		return a, err
	}
	a.Player = p.Player
	a.party = p.partyID()
	a.Peer = grid.Peer{Addr: string(in.String()), Expires: in.Int(), Vars: readTexts(in)}
	a.Metadata = readTexts(in)
	return a, in.Err()
}
