package account

import (
	"bytes"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The command and the query with which an import reaches a slot. An empty value stands for an
// absent item. import.go describes the items.
const (
	kindImport     grid.Kind = 0x059a // [key, value, key, value, …] → []
	kindReadImport grid.Kind = 0x059b // [key, …] → [value, …]
)

// kindDisplace notifies a user's slot that an import has taken away a username or identity.
const kindDisplace grid.Kind = 0x059d

// importItem is a decoded item of an import.
type importItem struct {
	kind    byte    // anAccount, aTombstone, aName or anID
	user    grid.ID // the id in the key, unless the key is a username
	handle  handle  // the username, or else the id, as a key of Accounts.owners
	present bool    // false deletes the item

	account *Account // the value of an account item
	owner   grid.ID  // the value of any other item
}

var errItem = fault.New(fault.InvalidArgument, "an imported account item is malformed")

func parseItem(key, value []byte) (item importItem, err error) {
	const kindAt = 2 // the key starts with the slot number
	if len(key) <= kindAt {
		return item, errItem
	}
	item.kind, item.present = key[kindAt], len(value) > 0
	switch rest := key[kindAt+1:]; {
	case item.kind == aName && checkStoredName(pack.View(rest)) == nil:
		item.handle = handle(key[kindAt:])
	case len(rest) == len(nobody) &&
		slices.Contains([]byte{anID, anAccount, aTombstone}, item.kind):
		item.user = grid.ID(rest)
		item.handle = idHandle(item.user)
	default:
		return item, errItem
	}
	switch {
	case !item.present:
	case item.kind == anAccount:
		if item.account, err = parseAccount(item.user, pack.View(value)); err == nil {
			err = item.account.CheckImport()
		}
	case len(value) == len(nobody) && !strings.HasPrefix(pack.View(value), afterAll):
		item.owner = grid.ID(value)
	default:
		err = errItem
	}
	return item, err
}

func (item *importItem) checkLevel(t *grid.Turn) error {
	if item.account == nil {
		return nil
	}
	for _, i := range item.account.Identities {
		if err := i.checkLevel(t); err != nil {
			return err
		}
	}
	return nil
}

// applyImport applies kindImport.
func (a *Accounts) applyImport(t *grid.Turn, b, out []byte) ([]byte, error) {
	in := pack.NewCursor(b)
	items := make([]importItem, min(in.Array()/2, bulk.BatchItemsMax))
	for i := range items {
		item, err := parseItem(in.Bytes(), in.Bytes())
		if err != nil || item.handle.slot() != t.Slot {
			return out, errItem
		}
		if item.present && max(a.users.rows.Len(), a.owners.rows.Len())+i >= RowsMax {
			return out, errFull
		}
		if item.checkLevel(t) != nil {
			return out, errItem
		}
		items[i] = item
	}
	if in.Done() != nil {
		return out, errItem
	}
	for _, item := range items {
		switch {
		case item.kind == anAccount:
			a.importAccount(t, a.account(item.user), item.account)
		case item.kind == aTombstone && !item.present:
			a.owners.set(item.handle.key(), "")
		default:
			// The import updates its own accounts, but not those that were created on this server.
			if was, _ := a.owner(item.handle); was != item.owner && was.IsDerived() {
				send(t, grid.SlotOf(was[:]), kindDisplace, &body{user: was, handle: item.handle})
			}
			a.setOwner(item.handle, item.owner)
		}
	}
	return pack.AppendArray(out, 0), nil
}

// displace applies kindDisplace. An account that loses its username gets a generated one.
func (a *Accounts) displace(t *grid.Turn, r claim) error {
	switch x := a.account(r.user); {
	case x == nil || !x.has(r.handle):
	case r.handle[0] == anID:
		unlink(t, x, slices.Index(x.handles()[1:], r.handle))
		a.setAccount(t, x)
	default:
		x.Username, x.Renamed = a.unusedName(t.Slot, x.User), t.Stamp/1_000_000
		a.setOwner(nameHandle(x.Username), x.User)
		a.setAccount(t, x)
		t.Sessions.Renamed(t, x.User)
	}
	return nil
}

// unusedName derives from seed a free username that hashes to this slot.
func (a *Accounts) unusedName(slot grid.Slot, seed grid.ID) string {
	for ; ; seed = grid.ClientID(seed, nil) {
		h := nameHandle(LettersOf(seed))
		if h.slot() == slot && a.checkFree(&body{handle: h}) != errNameTaken {
			return string(h[1:])
		}
	}
}

// importAccount replaces the account was with x. A nil account does not exist.
func (a *Accounts) importAccount(t *grid.Turn, was, x *Account) {
	switch {
	case was != nil && x != nil:
		a.replace(t, was, x)
	case was != nil:
		a.remove(t, was)
	case x != nil:
		a.setAccount(t, x)
	}
}

// replace updates an imported account. It keeps what the source does not know about: logouts, a
// shadow ban and a rehashed password.
func (a *Accounts) replace(t *grid.Turn, was, x *Account) {
	x.Shadowed, x.revoked = was.Shadowed, was.revoked
	if !was.Banned && !x.Banned {
		x.Version = was.Version
	}
	if bytes.Equal(passwordID(was.Secret), passwordID(x.Secret)) {
		x.Secret = was.Secret
	}
	// The import does not know the names and identities that the player took on this server, so
	// release them here. Releasing one that already has a new owner has no effect.
	kept := x.handles()
	for _, h := range was.handles() {
		if !slices.Contains(kept, h) {
			release(t, x.User, h, Identity{})
		}
	}
	a.setAccount(t, x)
	if x.Banned {
		t.Sessions.EndAll(t, x.User, grid.Banned)
	} else if x.Names != was.Names {
		t.Sessions.Renamed(t, x.User)
	}
}

// readImport answers kindReadImport.
func (a *Accounts) readImport(_ *grid.Turn, b, out []byte) ([]byte, error) {
	in := pack.NewCursor(b)
	n := min(in.Array(), bulk.BatchItemsMax)
	reply := pack.AppendArray(out, n)
	for range n {
		item, err := parseItem(in.Bytes(), nil)
		if err != nil {
			return out, err
		}
		reply = pack.AppendBytes(reply, a.itemValue(&item))
	}
	if in.Done() != nil {
		return out, errItem
	}
	return reply, nil
}

// itemValue returns an item's current value, without the logouts and shadow ban of an account.
func (a *Accounts) itemValue(item *importItem) []byte {
	if item.kind != anAccount {
		owner, isNew := a.owner(item.handle)
		if isNew || (owner == nobody) != (item.kind == aTombstone) {
			return nil
		}
		return owner[:]
	}
	x := a.account(item.user)
	if x == nil {
		return nil
	}
	x.removal = kept
	if x.Shadowed, x.revoked = false, nil; !x.Banned {
		x.Version = FirstVersion
	}
	return x.encode()
}
