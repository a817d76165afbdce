package account

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/pack"
)

// FuzzImport checks that whatever an import stores in a slot can be restored from a snapshot, and that a refused item
// changes nothing.
func FuzzImport(f *testing.F) {
	x := Account{User: grid.ID{1}, Username: strings.Repeat("é", 128),
		Identities: ids[:2], Verified: 7}
	x.ImportItems(1_000_001, 2, func(_ *bulk.Set, key, value []byte) { f.Add(key, value) })
	key, value := TombstoneItem(x.User)
	f.Add(key, value)
	f.Fuzz(func(t *testing.T, key, value []byte) {
		a, turn := New(), new(grid.Turn)
		if item, err := parseItem(key, nil); err == nil {
			turn.Slot = item.handle.slot()
		}
		command := pack.AppendBytes(pack.AppendBytes(pack.AppendArray(nil, 2), key), value)
		_, err := a.Apply(turn, kindImport, command, nil)
		if err != nil && a.users.rows.Len()+a.owners.rows.Len() > 0 {
			t.Errorf("the state changed despite %v", err)
		}
		_, _ = a.Query(kindReadImport, pack.AppendBytes(pack.AppendArray(nil, 1), key), nil)
		for rows, keyBytes := range map[*table]func(string) int{&a.users: userKey, &a.owners: handleKey(len(nobody))} {
			rows.all(func(row string) bool {
				if keyBytes(row) == 0 {
					t.Errorf("a snapshot cannot hold the row %q", row)
				}
				return true
			})
		}
	})
}

func TestLateRehashKeepsANewPassword(t *testing.T) {
	a, user := New(), grid.ID{1}
	a.setAccount(new(grid.Turn), &Account{User: user, Username: "ann", Secret: []byte("$new")})
	r := body{user: user, secret: append(passwordID([]byte("$old")), make([]byte, hashBytes)...)}
	_, err := a.Apply(new(grid.Turn), kindRehash, r.append(nil), nil)
	if got := a.account(user).Secret; err != nil || string(got) != "$new" {
		t.Errorf("the hash is %q, %v", got, err)
	}
}
