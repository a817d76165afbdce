package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// kindCensus queries a slot with a censusRequest. The reply is a Census.
const kindCensus grid.Kind = 0x0598

// exactCreationLevel is the feature level from which new accounts store their creation time in
// microseconds, and Client.Census is available.
const exactCreationLevel = 3

// CreatedMicros returns when the account was created, in Unix microseconds. The time is rounded
// down to a second for accounts from before exactCreationLevel.
func (x *Account) CreatedMicros() int64 { return x.Created*1_000_000 + x.fraction }

// storedCreation encodes the creation time as seconds, or as negated microseconds if it has a
// fraction of a second.
func (x *Account) storedCreation() int64 {
	if x.fraction == 0 {
		return x.Created
	}
	return -x.CreatedMicros()
}

// setCreation decodes the result of storedCreation.
func (x *Account) setCreation(stored int64) {
	if x.Created, x.fraction = stored, 0; stored < 0 {
		x.Created, x.fraction = -stored/1_000_000, -stored%1_000_000
	}
}

// censusRequest asks which of the listed users have an account that was created no later than a
// given time.
//
//codec:generate command
type censusRequest struct {
	users []grid.ID `codec:"users=someMax"`
	by    int64     // latest creation time to include, in Unix microseconds
}

// Census describes the accounts of one slot.
//
//codec:generate reply
type Census struct {
	Accounts int // how many accounts the slot has now
	// Existed lists the requested users whose account was created by the requested time.
	Existed []grid.ID `codec:"users=someMax"`
}

// Census counts a slot's accounts. It also reports which of the given users, at most 100, have an
// account that was created no later than the given time, in Unix microseconds.
func (c *Client) Census(
	ctx context.Context, slot grid.Slot, users []grid.ID, by int64,
) (Census, error) {
	body := appendCensusRequest(nil, censusRequest{users, by})
	return call.Reply[Census](c.Calls.Query(ctx, slot, kindCensus, body))
}

// Count returns the number of accounts.
func (c *Client) Count(ctx context.Context) (accounts int, err error) {
	err = call.Survey{
		Kind: kindCensus,
		Body: func() []byte { return appendCensusRequest(nil, censusRequest{}) },
		Result: func(_ grid.Slot, reply []byte) error {
			census, err := call.Reply[Census](reply, nil)
			accounts += census.Accounts
			return err
		},
	}.Run(ctx, c.Calls)
	return accounts, err
}

// census answers a kindCensus query.
func (a *Accounts) census(r censusRequest) (Census, error) {
	reply := Census{Accounts: a.users.rows.Len()}
	for _, user := range r.users {
		if x := a.account(user); x != nil && x.CreatedMicros() <= r.by {
			reply.Existed = append(reply.Existed, user)
		}
	}
	return reply, nil
}
