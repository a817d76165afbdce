package account

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/deletions"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// An import writes accounts and the owners of usernames and identities as separate items, without
// reservations. The source guarantees that each username and identity has one owner, so swapping
// two names is simply two writes.

// The sets of items that an import writes. ImportedOwners must be written before ImportedAccounts,
// so that a login during the import cannot create a second account for an identity.
var (
	ImportedOwners     = importSet("usernames_and_logins", nil)
	ImportedAccounts   = importSet("accounts", withPasswordID)
	ImportedTombstones = importSet("deleted_accounts", nil)
)

// After the slot number, an item's key is either a handle (a username or identity), or one of
// these bytes followed by a user id.
const (
	anAccount  = 'a'
	aTombstone = 't'
)

// CheckImport returns an error if an account cannot be stored. The message is the same for all
// accounts with the same problem.
func (x *Account) CheckImport() error {
	switch {
	case x.User == nobody || strings.HasPrefix(string(x.User[:]), afterAll):
		return errors.New("the user id is reserved")
	case checkStoredName(x.Username) != nil:
		return errors.New("the username is empty or too long, or has control characters")
	case x.Names.Check() != nil:
		return errors.New("the display name is too long")
	case len(x.Identities) > ImportedIdentitiesMax:
		return fmt.Errorf("the player has more than %d login ids", ImportedIdentitiesMax)
	case slices.ContainsFunc(x.Identities, func(i Identity) bool { return i.check() != nil }):
		return fmt.Errorf("a login id is longer than %d bytes", IdentityBytesMax)
	}
	return nil
}

// ImportItems calls put for each item that stores the account. The times of the account's creation
// and ban are in Unix microseconds; banned is 0 if the account is not banned.
func (x Account) ImportItems(created, banned int64, put func(set *bulk.Set, key, value []byte)) {
	x.setCreation(-max(created, 0))
	x.Banned, x.Version = banned != 0, uint64(max(banned, FirstVersion))
	put(ImportedAccounts, userItemKey(anAccount, x.User), x.encode())
	for _, h := range x.handles() {
		put(ImportedOwners, bulk.SlotKey(h.slot(), []byte(h)), x.User[:])
	}
}

// TombstoneItem returns the item of ImportedTombstones that marks a user id as deleted.
func TombstoneItem(user grid.ID) (key, value []byte) {
	return userItemKey(aTombstone, user), nobody[:]
}

func userItemKey(kind byte, user grid.ID) []byte {
	return bulk.SlotKey(grid.SlotOf(user[:]), append([]byte{kind}, user[:]...))
}

// handles returns the account's username and identities.
func (x *Account) handles() []handle {
	all := append(make([]handle, 0, 1+len(x.Identities)), nameHandle(x.Username))
	for _, i := range x.Identities {
		all = append(all, idHandle(i.User()))
	}
	return all
}

// withPasswordID replaces the password hash in an encoded account with its passwordID, so that the
// rehash at a login does not count as a change to the account.
func withPasswordID(value []byte) []byte {
	x, err := parseAccount(nobody, pack.View(value))
	if err != nil || len(x.Secret) == 0 {
		return value
	}
	x.Secret = passwordID(x.Secret)
	return x.encode()
}

func importSet(name string, compared func([]byte) []byte) *bulk.Set {
	return &bulk.Set{Name: name, Read: readItems, Write: writeItems, Describe: describeItem,
		Comparable: compared}
}

func describeItem(key []byte) string {
	switch item, err := parseItem(key, nil); {
	case err != nil:
		return fmt.Sprintf("%x", key)
	case item.kind == aName:
		return fmt.Sprintf("username %q", item.handle[1:])
	case item.kind == anID: // the login id itself is a secret
		return fmt.Sprintf("the login id with the hash %v", item.user)
	default:
		return fmt.Sprintf("user %v", item.user)
	}
}

func readItems(ctx context.Context, s *grid.Services, keys [][]byte) ([][]byte, error) {
	values, key := make([][]byte, len(keys)), func(i int) []byte { return keys[i] }
	return values, bulk.BySlot(len(keys), key, func(slot grid.Slot, from, to int) error {
		body := pack.AppendArray(nil, to-from)
		for _, key := range keys[from:to] {
			body = pack.AppendBytes(body, key)
		}
		reply, err := s.Calls.Query(ctx, slot, kindReadImport, body)
		if err != nil {
			return err
		}
		in := pack.NewCursor(reply)
		more := in.Fields(to - from)
		for i := from; i < to; i++ {
			if value := in.Bytes(); len(value) > 0 {
				values[i] = value
			}
		}
		return in.End(more)
	})
}

// deleteWithEvents deletes the accounts that the items remove, if a receiver must learn of that.
// kindImport would delete them silently.
func deleteWithEvents(ctx context.Context, s *grid.Services, items []bulk.Item) error {
	if s.Events.Receivers(deletions.Event) == 0 {
		return nil
	}
	accounts := Client{Calls: s.Calls, Events: s.Events}
	for _, encoded := range items {
		if len(encoded.Value) > 0 {
			continue
		}
		item, err := parseItem(encoded.Key, nil)
		if err == nil && item.kind == anAccount {
			err = accounts.Delete(ctx, item.user)
		}
		if err != nil && fault.CodeOf(err) != fault.NotFound {
			return err
		}
	}
	return nil
}

func writeItems(ctx context.Context, s *grid.Services, items []bulk.Item) error {
	if err := deleteWithEvents(ctx, s, items); err != nil {
		return err
	}
	key := func(i int) []byte { return items[i].Key }
	return bulk.BySlot(len(items), key, func(slot grid.Slot, from, to int) error {
		body := pack.AppendArray(nil, 2*(to-from))
		for _, item := range items[from:to] {
			body = pack.AppendBytes(pack.AppendBytes(body, item.Key), item.Value)
		}
		_, err := s.Calls.Repeat(ctx, slot, kindImport, body)
		return err
	})
}
