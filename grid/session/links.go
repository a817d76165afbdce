package session

import (
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// link records a match or party that a user is not currently in, but has asked to join or may
// rejoin.
type link struct {
	user    grid.ID
	session grid.SessionID
	key     string
	until   int64 // logical time at which the right to rejoin ends; 0 for a request to join
	Ending        // why the session was removed, or has ended
}

// links is a bounded list of the matches and parties that a slot's users have asked to join or may
// rejoin, oldest first. Clones share the slice, so it is never modified in place. It stays empty
// below feature level 3.
type links []link

// with returns a copy of the list with l appended. If the user already has LinksPerUserMax links,
// the user's oldest link is dropped. If the list is still full, its oldest link is dropped.
func (all links) with(l link) links {
	if own := all.of(l.user); len(own) >= LinksPerUserMax {
		all = all.without(func(x link) bool { return x == own[0] })
	}
	return slices.Concat(all[max(0, len(all)+1-LinksPerSlotMax):], links{l})
}

func (all links) without(drop func(link) bool) links {
	if !slices.ContainsFunc(all, drop) {
		return all
	}
	if all = slices.DeleteFunc(slices.Clone(all), drop); len(all) == 0 {
		return nil // frees the array
	}
	return all
}

func (all links) of(user grid.ID) (own links) {
	for _, l := range all {
		if l.user == user {
			own = append(own, l)
		}
	}
	return own
}

// append encodes the list as [[user, session, stream key, until], …]. An ending adds two fields.
func (all links) append(b []byte) []byte {
	b = pack.AppendArray(b, len(all))
	for _, l := range all {
		fields := 4
		if l.Cause != 0 {
			fields = 6
		}
		b = appendSession(pack.AppendBytes(pack.AppendArray(b, fields), l.user[:]), l.session)
		b = pack.AppendInt(pack.AppendBytes(b, []byte(l.key)), l.until)
		if l.Cause != 0 {
			b = pack.AppendString(pack.AppendUint(b, uint64(l.Cause)), l.Result)
		}
	}
	return b
}

//codec:generate decode=decodeStoredLink required=3
type storedLink struct {
	leaveBody `codec:"inline"`
	until     int64
	Ending    `codec:"inline"`
}

func readLinks(in *pack.Cursor) (all links, _ error) {
	n := in.Array()
	if n > LinksPerSlotMax {
		return nil, fmt.Errorf("%d links to matches and parties: at most %d", n, LinksPerSlotMax)
	}
	for range n {
		r, err := decodeStoredLink(in)
		if err != nil {
			return nil, err
		}
		all = append(all, link{r.user, r.session, string(r.key), r.until, r.Ending})
	}
	return all, in.Err()
}
