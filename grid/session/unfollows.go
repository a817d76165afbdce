package session

import (
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// A client's own follows exist only in its gateway's memory, so a backend can end one only with a
// push. In case that is lost, the user's slot remembers the unfollow for seatLife, and lists it in
// its reply to KindBound. The gateway skips those that it has seen, because the client may have
// followed the user again.

// unfollowLevel is the feature level from which a slot remembers unfollows.
const unfollowLevel = 8

// UnfollowsPerSlotMax is how many of the backends' recent unfollows a slot remembers.
const UnfollowsPerSlotMax = 2 * FollowedMax

// Unfollow is a backend's order that a connection stop following a user.
//
//codec:generate append=appendUnfollow decode=decodeUnfollow
type Unfollow struct {
	Followed grid.ID
	At       int64 // the logical time of the order, which identifies it
}

//codec:generate append=appendKeptUnfollow decode=decodeKeptUnfollow
type keptUnfollow struct {
	ConfirmRequest `codec:"inline"` // the connection
	Unfollow       `codec:"inline"`
}

func (u keptUnfollow) until() int64 { return u.At + seatLife.Microseconds() }

// unfollows lists a slot's recent unfollows, oldest first. Clones share the slice, so its elements
// are never modified.
type unfollows []keptUnfollow

// unfollow makes a session's gateway stop following the owner of a status stream.
func (s *Sessions) unfollow(t *grid.Turn, e entry, key []byte) {
	if e.ends != 0 { // the follows have ended with the connection
		return
	}
	u := keptUnfollow{ConfirmRequest{e.user, e.id, e.origin, e.conn},
		Unfollow{grid.ID(key[1:]), t.Stamp}}
	dropped := max(0, len(s.unfollows)+1-UnfollowsPerSlotMax)
	s.unfollows = append(s.unfollows[dropped:], u)
	if t.Effects != nil {
		b := appendMoved(t.Effects.Begin(), Moved{Key: pack.View(key), At: u.At})
		t.Effects.Push(e.address(), KindMoved, b)
	}
}

func (all unfollows) of(conn ConfirmRequest) (own []Unfollow) {
	for _, u := range all {
		if u.ConfirmRequest == conn {
			own = append(own, u.Unfollow)
		}
	}
	return own
}

func (all unfollows) without(drop func(keptUnfollow) bool) unfollows {
	if !slices.ContainsFunc(all, drop) {
		return all
	}
	all = slices.DeleteFunc(slices.Clone(all), drop)
	if len(all) == 0 {
		return nil // frees the array
	}
	return all
}

func (all unfollows) append(b []byte) []byte {
	b = pack.AppendArray(b, len(all))
	for _, u := range all {
		b = appendKeptUnfollow(b, u)
	}
	return b
}

func readUnfollows(in *pack.Cursor) (all unfollows, _ error) {
	n := in.Array()
	if n > UnfollowsPerSlotMax {
		return nil, fmt.Errorf("%d unfollows: at most %d", n, UnfollowsPerSlotMax)
	}
	for range n {
		u, err := decodeKeptUnfollow(in)
		if err != nil {
			return nil, err
		}
		all = append(all, u)
	}
	return all, in.Err()
}
