package nk

import (
	"cmp"
	"encoding/json"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

const errImport = "error importing account"

// imported is what is read of an export.
type imported struct {
	Account struct {
		User *struct {
			Username, Location, Timezone, Metadata string
			DisplayName                            string `json:"display_name"`
			AvatarURL                              string `json:"avatar_url"`
			Language                               string `json:"lang_tag"`
		}
		Wallet   string
		CustomID string `json:"custom_id"`
		Devices  []struct{ ID string }
	}
	Objects []struct {
		Collection, Key, Value string
		Read                   int64 `json:"permission_read"`
		Write                  int64 `json:"permission_write"`
	}
	amounts wallet.Amounts
}

// accountImport gives an account the metadata, wallet and objects of an export, in place of its
// own. Without a user it makes the account first. It returns the account.
func (m *Module) accountImport(l *lua.LState) int {
	data, user := m.input(l, 1, "data to be present"), optionalID(l, 2, "user ID")
	var x imported
	if json.Unmarshal([]byte(data), &x) != nil || x.Account.User == nil ||
		json.Unmarshal([]byte(cmp.Or(x.Account.Wallet, "{}")), &x.amounts) != nil {
		l.ArgError(1, "expects data to be a valid account export format")
	}
	ctx := m.state.CallContext()
	if user == (grid.ID{}) {
		user = m.importNew(l, &x)
	} else {
		_, err := m.Accounts.Get(ctx, user)
		check(l, errImport, err)
		check(l, errImport, m.restore(&x, profile.UpdateRequest{User: user}))
	}
	now, err := m.Accounts.Get(ctx, user)
	check(l, errImport, err)
	l.Push(m.accountTables(l, []*account.Account{now}).RawGetInt(1))
	return 1
}

// importNew makes the account of an export. If a part of it is refused, it is deleted again.
func (m *Module) importNew(l *lua.LState, x *imported) grid.ID {
	var all []account.Identity
	add := func(provider, id string) {
		i, err := account.NewIdentity(provider, id)
		check(l, errImport, err)
		all = append(all, i)
	}
	if x.Account.CustomID != "" {
		add(account.Custom, x.Account.CustomID)
	}
	for _, d := range x.Account.Devices {
		add(account.Device, d.ID)
	}
	if len(all) == 0 {
		l.RaiseError("%s: the export has no custom id and no device to log in with: make the "+
			"account, and give its id as the second argument", errImport)
	}
	ctx, u := m.state.CallContext(), x.Account.User
	check(l, errImport, account.CheckName(u.Username))
	made, isNew, err := m.Accounts.Login(ctx,
		account.Registration{Identity: all[0], Name: u.Username}, true)
	check(l, errImport, err)
	if !isNew {
		l.RaiseError("%s: User identifier already exists.", errImport)
	}
	for i := 1; err == nil && i < len(all); i++ {
		err = m.Accounts.Link(ctx, made.User, all[i], nil)
	}
	if err == nil && u.DisplayName != "" {
		err = m.Accounts.SetDisplayName(ctx, made.User, u.DisplayName)
	}
	if err == nil {
		err = m.restore(x, profile.UpdateRequest{User: made.User, AvatarURL: &u.AvatarURL,
			Language: new(cmp.Or(u.Language, "en")), Location: &u.Location, Timezone: &u.Timezone})
	}
	if err != nil && !fault.Of(err).Unknown {
		_, _ = try(m, account.Delete, &account.DeleteRequest{User: made.User}) // err says more
	}
	check(l, errImport, err)
	return made.User
}

// restore replaces the metadata, wallet and objects of a user, in one transaction with a change of
// the profile. What the user earns or makes between its reads and that stays.
func (m *Module) restore(x *imported, p profile.UpdateRequest) error {
	p.Metadata = new(cmp.Or(x.Account.User.Metadata, "{}"))
	b := batch{others: []bundle.Part{bundle.Of(profile.Update, &p)}}
	has, err := try(m, wallet.Get, &wallet.GetRequest{User: p.User})
	if err != nil {
		return err
	}
	by := make(wallet.Amounts)
	for currency, n := range has.Amounts {
		by[currency] = -n
	}
	for currency, n := range x.amounts {
		by[currency] += n
	}
	if len(by) > 0 {
		b.changes = []wallet.Change{{User: p.User, Amounts: by, Metadata: `{"reason":"import"}`}}
	}
	stay := make(map[storage.ObjectID]bool)
	for _, o := range x.Objects {
		b.objects = append(b.objects, storage.Object{Collection: o.Collection, Key: o.Key,
			Owner: p.User, Value: o.Value,
			Read: storage.AccessOf(o.Read), Write: storage.AccessOf(o.Write)})
		stay[b.objects[len(b.objects)-1].ID()] = true
	}
	for r, more := (storage.ListRequest{Owner: p.User}), true; more; more = r.Cursor != nil {
		page, err := try(m, storage.List, &r)
		if err != nil {
			return err
		}
		for _, o := range page.Objects {
			if o.Version = ""; !stay[o.ID()] {
				b.gone = append(b.gone, o.ID())
			}
		}
		r.Cursor = page.Next
	}
	_, err = m.commit(&b)
	return err
}
