package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

// MayChange reports whether a command may change an existing account. Its reply waits for the
// gateways' caches even if it has changed nothing, because it may repeat a command that is still
// waiting, or whose leader has failed.
func MayChange(kind grid.Kind) bool {
	return kind&0xff00 == KindCreate&0xff00 &&
		kind != KindCreate && kind != KindHold && kind != KindSpend
}

// Cached is like Get, but usually asks no other node. The account has every acknowledged change.
// Code that reacts to a change before its acknowledgement must use Get.
func (c *Client) Cached(ctx context.Context, user grid.ID) (*Account, error) {
	if x := c.cached(user); x != nil {
		return x, nil
	}
	return c.refresh(ctx, user)
}

// refresh is like Get, and caches the account.
func (c *Client) refresh(ctx context.Context, user grid.ID) (*Account, error) {
	return c.fetch(grid.SlotOf(user[:])).account(c.query(ctx, user))
}

// kindBarrier changes nothing, but its reply waits as if an account had changed.
const kindBarrier grid.Kind = 0x05ba

// barrierLevel is the feature level that added kindBarrier.
const barrierLevel = 5

// AwaitCaches waits until every gateway has the changes to an account that Get has shown. Call it
// before reporting success for a change that was skipped because another caller has made it.
func AwaitCaches(ctx context.Context, calls grid.Calls, user grid.ID) error {
	_, err := calls.Repeat(ctx, grid.SlotOf(user[:]), kindBarrier, pack.AppendArray(nil, 0))
	return err
}

// CachedMany is to Many as Cached is to Get.
func (c *Client) CachedMany(
	ctx context.Context, users []grid.ID, names []string,
) ([]*Account, error) {
	return c.many(ctx, users, names, call.AccountsOf(c.Calls) != nil)
}

// cached returns a user's account if the gateway has it, or else nil.
func (c *Client) cached(user grid.ID) (x *Account) {
	if cache := call.AccountsOf(c.Calls); cache != nil {
		if reply := cache.Get(user); reply != nil {
			x, _, _ = decodeReply(reply) // it was decoded before it was stored
		}
	}
	return x
}

// fetch is a request whose reply may fill the cache. The zero value caches nothing.
type fetch struct {
	cache   call.AccountCache
	version uint64
}

// fetch must be called before the request is sent to the slot.
func (c *Client) fetch(slot grid.Slot) (f fetch) {
	if f.cache = call.AccountsOf(c.Calls); f.cache != nil {
		f.version = f.cache.Version(slot)
	}
	return f
}

// account is like accountIn, and caches the account.
func (f fetch) account(reply []byte, err error) (*Account, error) {
	x, err := accountIn(reply, err)
	if err == nil {
		f.keep(x, reply)
	}
	return x, err
}

func (f fetch) keep(x *Account, reply []byte) {
	if f.version != 0 {
		f.cache.Put(f.version, x.User, reply)
	}
}

// SeemsNew reports whether a login identity has never had an account, as far as this node of a
// cluster can tell by itself. An event loop may call it.
func (c *Client) SeemsNew(i Identity) bool {
	if call.AccountsOf(c.Calls) == nil {
		return false
	}
	user := i.User()
	h := idHandle(user)
	reply := call.Peek(c.Calls, h.slot(), KindFind, appendFindQuery(nil, findQuery{h}))
	if reply == nil {
		return false
	}
	x, isNew, err := decodeReply(reply)
	return err == nil && isNew && x.User == nobody && c.cached(user) == nil
}
