package party

import (
	"cmp"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Settings holds the options that a party's leader chooses.
type Settings struct {
	Open   bool `input:"required"` // players can join without the leader's approval
	Hidden bool `input:"required"` // the party is omitted from listings
	// Size is the maximum number of members, up to MembersMax. If it is 0, nobody can join the
	// creator.
	Size int `codec:"size" nakama:"max_size"`
	// searchable text set by the game; up to LabelBytesMax of UTF-8
	Label string `input:"required"`
}

func (s *Settings) validate() error {
	switch {
	case s.Size > MembersMax:
		return fault.OverLimit("a party of %d members: use up to %d", s.Size, MembersMax)
	case len(s.Label) > LabelBytesMax:
		return fault.OverLimit("a label of %d bytes: use up to %d", len(s.Label), LabelBytesMax)
	case !utf8.ValidString(s.Label):
		return fault.New(fault.InvalidArgument, "the label %q is not UTF-8: send text", s.Label)
	}
	return nil
}

// Member is a session that is in a party or has asked to join. Encoding: [session, user], followed
// by the user's names, if any.
//
//codec:generate append=AppendMember decode=ReadMember
type Member struct {
	Session    grid.SessionID
	User       grid.ID             `codec:"user"`
	grid.Names `codec:"omitempty"` // username and display name
}

// Party is a party as its members see it. It is the body of the KindJoined push and the reply to
// Get.
//
//codec:generate reply decode=Decode
type Party struct {
	ID       grid.ID `codec:"id"`
	Settings `codec:"inline"`
	Leader   grid.SessionID
	Members  []Member `codec:"cap=MembersMax"` // in join order
	// Requests lists the pending join requests, oldest first. Only the leader sees them.
	Requests []Member         `codec:"cap=MembersMax"`
	Away     []grid.SessionID `codec:"omitempty,cap=MembersMax"` // the disconnected members
	// LeftOut lists the members who have been away for too long to be on the party's tickets.
	LeftOut []grid.SessionID `codec:"omitempty,cap=MembersMax"`
}

// Key returns the key of a party's stream.
func Key(party grid.ID) string { return string(grid.AppendKey(nil, grid.StreamParty, party[:])) }

// appendID encodes a party ID as the party's stream, S.
//
//protocol:wire party
func appendID(b []byte, party grid.ID) []byte {
	var room [1 + len(party)]byte
	return grid.AppendStream(b, grid.AppendKey(room[:0], grid.StreamParty, party[:]))
}

// readID reads a party id, which is encoded as the party's stream.
func readID(in *pack.Cursor) (party grid.ID, err error) {
	var room grid.KeyBuffer
	key, err := grid.ReadStream(in, room[:0])
	if err != nil {
		return party, err
	}
	return idOf(key)
}

// readRawKey reads and validates the raw key of a party's stream. The result aliases the input.
func readRawKey(in *pack.Cursor) (key []byte, err error) {
	key = in.Bytes()
	if err = cmp.Or(in.Err(), grid.CheckKey(key)); err == nil {
		_, err = idOf(key)
	}
	return key, err
}

// idOf extracts the party id from a stream key.
func idOf(key []byte) (party grid.ID, err error) {
	if grid.StreamKind(key[0]) != grid.StreamParty {
		return party, fault.New(fault.InvalidArgument,
			"a stream of kind %d is no party's: use %d", key[0], grid.StreamParty)
	}
	copy(party[:], key[1:])
	return party, nil
}
