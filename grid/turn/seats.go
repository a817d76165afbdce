package turn

import (
	"cmp"
	"encoding/binary"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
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
	body := pack.AppendBytes(pack.AppendArray(nil, 2), seatKey(user, m))
	t.Outbox.Send(grid.SlotOf(user[:]), kindSeat, pack.AppendBool(body, is))
}

func (s *Matches) applySeat(in *pack.Cursor) error {
	more := in.Fields(2)
	key, is := string(in.Bytes()), in.Bool()
	switch err := in.End(more); {
	case err != nil:
		return err
	case len(key) != seatBytes:
		return fault.New(fault.InvalidArgument, "a seat of %d bytes", len(key))
	}
	s.setSeat(key, is)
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

// querySeats answers the query for a page of a user's match list.
func (s *Matches) querySeats(in *pack.Cursor, out []byte) ([]byte, error) {
	more := in.Fields(3)
	user, err := grid.ReadUser(in)
	after, limit := string(in.Bytes()), min(in.Uint(), MatchesMax)
	if err = cmp.Or(err, in.End(more)); err != nil {
		return out, err
	}
	keys := s.seatsOf(user, after, int(limit))
	out = pack.AppendArray(out, len(keys))
	for _, key := range keys {
		out = pack.AppendBytes(out, []byte(key))
	}
	return out, nil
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
