package signin

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
)

// ImportFriends makes a user friends with the Facebook or Steam friends of a credential's owner, if
// they have accounts. With reset, it also ends the user's other friendships and requests. The
// import is not atomic, but it is safe to repeat.
func (c Client) ImportFriends(user grid.ID, proof Credential, reset bool) error {
	p, err := c.verify(proof)
	if proof.Token == "" && fault.CodeOf(err) == fault.InvalidArgument { // Nakama's message
		return fault.New(fault.InvalidArgument, "%s token is required.", Label(proof.Provider))
	} else if err != nil {
		return err
	}
	return c.importFriends(user, proof.Provider, p, reset)
}

func (c Client) importFriends(user grid.ID, provider string, p Player, reset bool) error {
	ids, err := p.Friends(c.Context())
	if err != nil {
		return explain(provider, err)
	}
	imported, err := c.Accounts.UsersOf(c.Context(), provider, ids)
	if err != nil || len(imported) == 0 && !reset {
		return err
	}
	added, others, err := c.compareFriends(user, imported)
	if err != nil {
		return err
	}
	request := func(other grid.ID) *friend.ChangeRequest {
		return &friend.ChangeRequest{For: user, Users: []grid.ID{other}, Provider: provider}
	}
	if reset {
		for _, other := range others {
			if _, err := do(c, friend.Remove, request(other)); err != nil {
				return err
			}
		}
	}
	var full error // one player's full friend list must not stop the import of the others
	for _, other := range added {
		_, err := do(c, friend.Add, request(other))
		if fault.CodeOf(err) == fault.ResourceExhausted {
			full = err
		} else if err != nil {
			return err
		}
	}
	return full
}

// compareFriends returns the imported players who are not yet the user's friends, and the players
// in the user's friend list who were not imported.
func (c Client) compareFriends(
	user grid.ID, imported []grid.ID,
) (added, others []grid.ID, err error) {
	isNew := make(map[grid.ID]bool, len(imported))
	for _, id := range imported {
		isNew[id] = id != user
	}
	for r, more := (friend.ListRequest{User: user}), true; more; more = r.Cursor != nil {
		page, err := do(c, friend.List, &r)
		if err != nil {
			return nil, nil, err
		}
		for _, e := range page.Entries {
			if _, found := isNew[e.User]; !found {
				others = append(others, e.User)
			} else if e.State == friend.Friend {
				isNew[e.User] = false
			}
		}
		r.Cursor = page.Next
	}
	return slices.DeleteFunc(imported, func(id grid.ID) bool { return !isNew[id] }), others, nil
}
