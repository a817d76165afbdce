package turn

import (
	"encoding/binary"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/fault"
)

// Sizes of a user id and of a seat. A seat is a key in a user's slot that records that the user is
// in a match. Seats never change, so a turn causes no writes to the players' slots.

const (
	idBytes   = len(grid.ID{})
	seatBytes = idBytes + 8 + idBytes
)

// seatKey returns the key of a match in a user's match list. The keys sort newest match first.
func seatKey(user grid.ID, m *Match) []byte {
	return append(binary.BigEndian.AppendUint64(user[:], ^uint64(m.Created)), m.ID[:]...)
}

func matchOfSeat(key string) grid.ID { return grid.ID([]byte(key[seatBytes-idBytes:])) }

// seat asks a user's slot to add the match to the user's match list, or to remove it.
func (m *Match) seat(t *grid.Turn, user grid.ID, is bool) {
	body := appendSeatCommand(nil, seatCommand{seatKey(user, m), is})
	t.Outbox.Send(grid.SlotOf(user[:]), kindSeat, body)
}

//codec:generate command
type seatCommand struct {
	key []byte `codec:"view"`
	add bool
}

func (s *Matches) applySeat(_ *grid.Turn, c seatCommand) error {
	if len(c.key) != seatBytes {
		return fault.New(fault.InvalidArgument, "a seat of %d bytes", len(c.key))
	}
	s.setSeat(string(c.key), c.add)
	return nil
}

// setSeat adds a match to a user's match list, or removes it.
func (s *Matches) setSeat(key string, is bool) {
	if is && s.rows.Set(seatRow+key, nil) {
		s.seats++
	} else if !is && s.rows.Delete(seatRow+key) {
		s.seats--
	}
}

// seatsOf returns a page of a user's match list, as keys (see seatKey). The after argument is the
// previous page's last key without its user id.
func (s *Matches) seatsOf(user grid.ID, after string, limit int) (keys []string) {
	prefix := seatRow + string(user[:])
	s.rows.Ascend(prefix+after+"\x00", paged.TagOf(string(user[:])), func(r row) bool {
		if !strings.HasPrefix(r.Key, prefix) || len(keys) == limit {
			return false
		}
		keys = append(keys, r.Key[len(seatRow):])
		return true
	})
	return keys
}

//codec:generate command
type seatsQuery struct {
	user  grid.ID `codec:"user"`
	after []byte  `codec:"view"`
	limit int     `codec:"uint=MatchesMax"`
}

//codec:generate reply bare
type seatsReply struct {
	keys []string `codec:"bytes"`
}

func (s *Matches) querySeats(q seatsQuery) (seatsReply, error) {
	return seatsReply{s.seatsOf(q.user, string(q.after), q.limit)}, nil
}

// HasUser reports whether the user has any turn-based match. It implements grid.PersonalState.
func (s *Matches) HasUser(user grid.ID) bool { return len(s.seatsOf(user, "", 1)) > 0 }

// DeleteUser implements grid.PersonalState: the user leaves all matches.
func (s *Matches) DeleteUser(t *grid.Turn, user grid.ID) {
	for _, key := range s.seatsOf(user, "", s.seats) {
		s.setSeat(key, false)
		id := matchOfSeat(key)
		t.Outbox.Send(slotOf(id), kindDeleted, playerBody(id, user))
	}
}
