package party

import (
	"math"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Settings are what the leader decides on a party.
type Settings struct {
	Open   bool   // who joins is in at once; else the leader is asked
	Hidden bool   // no list of parties shall have it
	Size   int    // the most members, up to MembersMax; 0: nobody joins who has made it
	Label  string // what the game says of the party, up to LabelBytesMax of UTF-8
}

// settingsFields is how many fields append appends.
const settingsFields = 4

func (s *Settings) append(b []byte) []byte {
	b = pack.AppendBool(pack.AppendBool(b, s.Open), s.Hidden)
	return pack.AppendString(pack.AppendUint(b, uint64(s.Size)), s.Label)
}

// read reads what append appended, and checks it.
func (s *Settings) read(in *pack.Cursor) error {
	s.Open, s.Hidden = in.Bool(), in.Bool()
	s.Size = int(min(in.Uint(), math.MaxInt32))
	s.Label = string(in.String())
	switch {
	case in.Err() != nil:
		return in.Err()
	case s.Size > MembersMax:
		return fault.New(fault.InvalidArgument,
			"a party of %d members: use up to %d", s.Size, MembersMax)
	case len(s.Label) > LabelBytesMax:
		return fault.New(fault.InvalidArgument,
			"a label of %d bytes: use up to %d", len(s.Label), LabelBytesMax)
	case !utf8.ValidString(s.Label):
		return fault.New(fault.InvalidArgument, "the label %q is not UTF-8: send text", s.Label)
	}
	return nil
}

// Member is a session in a party, or one that asks to be: [session, user], and the user's names if
// there are any.
type Member struct {
	Session    grid.SessionID
	User       grid.ID
	grid.Names // what the user is called
}

// AppendMember appends the array of one.
func AppendMember(b []byte, m Member) []byte {
	b = grid.AppendSession(pack.AppendArray(b, 2+m.Names.Fields()), m.Session)
	return m.Names.AppendLast(pack.AppendBytes(b, m.User[:]))
}

// ReadMember reads it.
func ReadMember(in *pack.Cursor) (m Member, err error) {
	more := in.Fields(2)
	if m.Session, err = grid.ReadSession(in); err != nil {
		return m, err
	}
	if m.User, err = grid.ReadUser(in); err != nil {
		return m, err
	}
	names, more := grid.ReadLastNames(in, more)
	m.Names = names.Clone()
	return m, in.End(more)
}

func readMembers(in *pack.Cursor) ([]Member, error) {
	n := in.Array()
	if err := in.Err(); err != nil {
		return nil, err
	}
	all := make([]Member, 0, min(n, MembersMax))
	for range n {
		m, err := ReadMember(in)
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

// Party is a party as its members see it: [stream, open, hidden, size, label, leader's session,
// [member, …], [member, …] who ask to join].
type Party struct {
	ID grid.ID
	Settings
	Leader  grid.SessionID
	Members []Member // in the order in which they came
	// Requests are who asks to join, in that order. Only the leader sees them.
	Requests []Member
}

// Decode reads a Party: the push KindJoined, and the reply to Get.
func Decode(in *pack.Cursor) (p Party, err error) {
	more := in.Fields(8)
	if p.ID, err = readID(in); err != nil {
		return p, err
	}
	if err = p.Settings.read(in); err != nil {
		return p, err
	}
	if p.Leader, err = grid.ReadSession(in); err != nil {
		return p, err
	}
	if p.Members, err = readMembers(in); err != nil {
		return p, err
	}
	if p.Requests, err = readMembers(in); err != nil {
		return p, err
	}
	return p, in.End(more)
}

// Key returns the key of a party's stream.
func Key(party grid.ID) string { return string(grid.AppendKey(nil, grid.StreamParty, party[:])) }

// appendID appends the id of a party, as its stream.
func appendID(b []byte, party grid.ID) []byte { return grid.AppendStream(b, Key(party)) }

// readID reads the id of a party, which goes over the wire as its stream.
func readID(in *pack.Cursor) (party grid.ID, err error) {
	var room [1 + grid.StreamNameBytesMax]byte
	key, err := grid.ReadStream(in, room[:0])
	if err != nil {
		return party, err
	}
	return idOf(key)
}

// idOf returns the id of the party with a key.
func idOf(key []byte) (party grid.ID, err error) {
	if grid.StreamKind(key[0]) != grid.StreamParty {
		return party, fault.New(fault.InvalidArgument,
			"a stream of kind %d is no party's: use %d", key[0], grid.StreamParty)
	}
	copy(party[:], key[1:])
	return party, nil
}
