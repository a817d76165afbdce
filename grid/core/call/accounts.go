package call

import "github.com/thronggrid/throng/grid"

// AccountCache holds encoded accounts whose shards other nodes lead. It never returns an account
// that misses an acknowledged change. Package shard/accountcache implements it.
type AccountCache interface {
	// Get returns a copy of a user's account, or nil.
	Get(user grid.ID) []byte
	// Version returns the first argument for Put, or 0 if the slot's accounts are not being cached.
	// Call it before sending the request that returns the account.
	Version(slot grid.Slot) uint64
	// Put stores a copy of an account, unless the account may have changed since the version.
	Put(version uint64, user grid.ID, account []byte)
}

// AccountsOf returns the account cache of calls. It is nil on a single node, and for a wrapper
// around a Client, which must see each query.
func AccountsOf(calls grid.Calls) AccountCache {
	if c, ok := calls.(*Client); ok {
		return c.options.Accounts
	}
	return nil
}

// Seen calls grid.Services.Seen, if it is set.
func (c *Client) Seen(guest grid.ID) {
	if seen := c.options.Services.Seen; seen != nil {
		seen(guest)
	}
}

// Peek answers a query from this node's replica, which may be out of date. It sends no message,
// and returns nil if the query fails or the node has no replica.
func Peek(calls grid.Calls, slot grid.Slot, kind grid.Kind, body []byte) []byte {
	c, ok := calls.(*Client)
	if !ok {
		return nil
	}
	b := c.takeBatcher()
	defer b.release()
	reply, err := b.shards.Read(slot, grid.Stale, kind, body, nil)
	if err == nil {
		_, reply, _ = grid.CutStale(reply)
	}
	return reply
}
