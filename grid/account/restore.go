package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// restoreLevel is the feature level that introduced tombstones and the commands in this file.
const restoreLevel = 5

const kindRestore, kindSetVerified grid.Kind = 0x05b8, 0x05b9

// Sanctions holds the fields of the same names in Account.
//
//codec:generate append=AppendSanctions decode=DecodeSanctions
type Sanctions struct {
	Banned, Shadowed     bool
	BanUntil, MutedUntil int64
}

// Sanctions returns the account's sanctions.
func (x *Account) Sanctions() Sanctions {
	return Sanctions{x.Banned, x.Shadowed, x.BanUntil, x.MutedUntil}
}

// Restore creates a deleted account again, together with its sanctions; see Accounts.recreate.
func (c *Client) Restore(
	ctx context.Context, user grid.ID, name string, first Identity, s Sanctions, banReason string,
) error {
	if err := checkStoredName(name); err != nil {
		return err
	}
	_, err := c.reserve(ctx, kindRestore, &body{user: user, handle: nameHandle(name),
		identity: first, secret: AppendSanctions(nil, s), text: banReason})
	return err
}

func (a *Accounts) restore(t *grid.Turn, r claim) error {
	s, err := DecodeSanctions(new(pack.NewCursor(r.secret)))
	if err == nil {
		err = a.recreate(t, r)
	}
	if err != nil {
		return err
	}
	x := a.account(r.user)
	if s.Banned { // fails only if the ban has ended meanwhile
		_ = a.setBanned(t, x, body{flag: true, text: r.text, until: s.BanUntil})
	}
	if x = a.account(r.user); s.MutedUntil > t.Stamp {
		a.storeMute(t, x, "", s.MutedUntil)
	}
	return a.setShadowed(t, x, body{flag: s.Shadowed})
}

// SetVerified restores the Unix time at which an address was verified, if the account still has it.
func (c *Client) SetVerified(ctx context.Context, user grid.ID, address Identity, at int64) error {
	return c.change(ctx, kindSetVerified, &body{user: user, identity: address, until: at})
}

func (a *Accounts) setVerified(t *grid.Turn, x *Account, r body) error {
	if x.identity(r.identity) >= 0 && x.Verified == 0 {
		x.Verified = r.until
		a.setAccount(t, x)
	}
	return nil
}
