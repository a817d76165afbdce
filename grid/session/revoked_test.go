package session

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Replicas of release 94fec2e8 ignore grants, so the others must too until the level rises.
func TestGrantsAreCheckedFromTheirLevel(t *testing.T) {
	for level, code := range map[uint64]fault.Code{grid.GrantLevel - 1: fault.OK,
		grid.GrantLevel: fault.Unauthenticated} {
		o := newOnce(t)
		o.level = level
		token := OpenRequest{Grant: grid.Grant{Opened: o.opens(OpenRequest{}, fault.OK).Opened()}}
		o.opens(token, fault.OK)
		o.opens(token, fault.OK) // its first use was no new login
		o.opens(OpenRequest{}, fault.OK)
		o.opens(token, code)
	}
}

// The identity's slot has named the account, but the identity is unlinked before the session opens.
func TestAnUnlinkedIdentityOpensNoSession(t *testing.T) {
	o := newOnce(t)
	o.level = grid.GrantLevel
	for identity, opens := range map[grid.ID]bool{alice: true, person(9): false} {
		if id := o.opens(OpenRequest{Grant: grid.Grant{Identity: identity}}, fault.OK); (id != 0) != opens {
			t.Errorf("identity %v got session %d", identity, id)
		}
	}
}
