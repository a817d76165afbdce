package backend

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// ErrExportFormat is returned by ImportAccount for data that is not an account export.
var ErrExportFormat = errors.New("the data is not a valid account export")

// imported is the part of an account export that an import uses. Other fields are not decoded, so
// their format does not matter.
type imported struct {
	Account struct {
		User *struct {
			Username, Location, Timezone, Metadata string
			DisplayName                            string `json:"display_name"`
			AvatarURL                              string `json:"avatar_url"`
			Language                               string `json:"lang_tag"`

			Apple           string `json:"apple_id"`
			Facebook        string `json:"facebook_id"`
			FacebookInstant string `json:"facebook_instant_game_id"`
			GameCenter      string `json:"gamecenter_id"`
			Google          string `json:"google_id"`
			Steam           string `json:"steam_id"`
		}
		Wallet    string
		CustomID  string `json:"custom_id"`
		Devices   []nakama.Device
		Providers []nakama.ProviderIdentity
	}
	Objects []struct {
		Collection, Key, Value string
		Read                   int64 `json:"permission_read"`
		Write                  int64 `json:"permission_write"`
	}
	amounts wallet.Amounts
}

// ImportAccount replaces a user's metadata, wallet and storage objects with the ones in an export.
// If user is the zero ID, it creates the account first. It returns the account's user ID.
func (c Client) ImportAccount(ctx context.Context, export []byte, user grid.ID) (grid.ID, error) {
	var x imported
	if json.Unmarshal(export, &x) != nil || x.Account.User == nil ||
		json.Unmarshal([]byte(cmp.Or(x.Account.Wallet, "{}")), &x.amounts) != nil {
		return user, ErrExportFormat
	}
	if user == (grid.ID{}) {
		return c.importNew(ctx, &x)
	}
	if _, err := (&account.Client{Calls: c.Calls}).Get(ctx, user); err != nil {
		return user, err
	}
	return user, c.restore(ctx, &x, profile.UpdateRequest{User: user})
}

func (x *imported) identities() (all []account.Identity, err error) {
	add := func(provider, id string) {
		identity, invalid := account.NewIdentity(provider, id)
		all, err = append(all, identity), cmp.Or(err, invalid)
	}
	if x.Account.CustomID != "" {
		add(account.Custom, x.Account.CustomID)
	}
	for _, d := range x.Account.Devices {
		add(account.Device, d.ID)
	}
	for _, p := range x.Account.Providers {
		identity, invalid := account.NewGameIdentity(p.Provider, p.UserID)
		all = append(all, identity)
		err = cmp.Or(err, invalid)
	}
	u := x.Account.User
	for _, i := range [][2]string{{account.Apple, u.Apple}, {account.Facebook, u.Facebook},
		{account.FacebookInstant, u.FacebookInstant}, {account.GameCenter, u.GameCenter},
		{account.Google, u.Google}, {account.Steam, u.Steam}} {
		if i[1] != "" {
			all = append(all, account.Identity{Provider: i[0], ID: i[1]})
		}
	}
	if len(all) == 0 {
		err = fault.New(fault.InvalidArgument, "the export has no custom id and no device to log "+
			"in with: make the account, and give its id as the second argument")
	}
	return all, err
}

// importNew creates an account from an export. If a later step of the import is rejected, it
// deletes the new account.
func (c Client) importNew(ctx context.Context, x *imported) (grid.ID, error) {
	accounts, u := account.Client{Calls: c.Calls}, x.Account.User
	identities, err := x.identities()
	if err = cmp.Or(err, account.CheckName(u.Username)); err != nil {
		return grid.ID{}, err
	}
	a, created, err := accounts.Login(ctx,
		account.Registration{Identity: identities[0], Name: u.Username}, true)
	if err == nil && !created {
		err = fault.New(fault.AlreadyExists, "User identifier already exists.")
	}
	if err != nil {
		return grid.ID{}, err
	}
	for i := 1; err == nil && i < len(identities); i++ {
		err = accounts.Link(ctx, a.User, identities[i], nil)
	}
	if err == nil && u.DisplayName != "" {
		err = accounts.SetDisplayName(ctx, a.User, u.DisplayName)
	}
	if err == nil {
		err = c.restore(ctx, x, profile.UpdateRequest{User: a.User, AvatarURL: &u.AvatarURL,
			Language: new(cmp.Or(u.Language, "en")), Location: &u.Location, Timezone: &u.Timezone})
	}
	if err != nil && !fault.Of(err).Unknown {
		// Try to delete the partly imported account.
		_, _ = Do(ctx, c, account.Delete, &account.DeleteRequest{User: a.User})
	}
	return a.User, err
}

func (c Client) restore(ctx context.Context, x *imported, p profile.UpdateRequest) error {
	p.Metadata = new(cmp.Or(x.Account.User.Metadata, "{}"))
	var objects []storage.Object
	for _, o := range x.Objects {
		objects = append(objects, storage.Object{Collection: o.Collection, Key: o.Key,
			Owner: p.User, Value: o.Value, Read: storage.AccessOf(o.Read),
			Write: storage.AccessOf(o.Write)})
	}
	b, err := c.PlanRestore(ctx, p, x.amounts, objects, func(int, *storage.Object) {})
	if err == nil {
		_, err = c.Commit(ctx, b)
	}
	return err
}

// replaceWallet is wallet.Update with balances for amounts, so that two imports do not add up.
var replaceWallet = grid.Operation[replaceRequest, wallet.UpdateReply]{Op: wallet.Update.Op}

type replaceRequest struct{ whole wholeRequest }

func (r replaceRequest) Fields() int            { return r.whole.Fields() + 1 }
func (r replaceRequest) Append(b []byte) []byte { return pack.AppendBool(r.whole.Append(b), true) }

// PlanRestore returns the batch that replaces a user's wallet and storage objects, and applies the
// profile update p. It calls found for each of the objects that exists, which may then change it.
// An object that the user creates before the batch commits is kept.
func (c Client) PlanRestore(
	ctx context.Context, p profile.UpdateRequest, amounts wallet.Amounts, objects []storage.Object,
	found func(i int, current *storage.Object),
) (*Batch, error) {
	current, err := Do(ctx, c, wallet.Get, &wallet.GetRequest{User: p.User})
	if err != nil {
		return nil, err
	}
	change := wallet.Change{User: p.User, Amounts: current.Amounts.ChangeTo(amounts),
		Metadata: wallet.ImportMetadata}
	b := &Batch{Profiles: []profile.UpdateRequest{p}, cause: grid.CauseImport}
	inJob := job.Recorded(ctx) // its request must match the one that any release recorded
	if inJob {
		for currency, n := range current.Amounts {
			change.Amounts[currency] = amounts[currency] - n
		}
	} else if change.NoLedger = len(change.Amounts) == 0; c.Script {
		b.replacement = &wallet.Change{User: p.User, Amounts: amounts, Metadata: change.Metadata}
	}
	b.Wallets = []wallet.Change{change}
	return b, c.PlanObjects(ctx, b, storage.ListRequest{Owner: p.User}, objects, found)
}

// PlanObjects adds to b what replaces the objects that r lists; see PlanRestore.
func (c Client) PlanObjects(
	ctx context.Context, b *Batch, r storage.ListRequest, objects []storage.Object,
	found func(i int, current *storage.Object),
) error {
	index, same := make(map[storage.ObjectID]int), make([]bool, len(objects))
	for i, o := range objects {
		index[o.ID()] = i
	}
	for more := true; more; more = r.Cursor != nil {
		page, err := Do(ctx, c, storage.List, &r)
		if err != nil {
			return err
		}
		for _, o := range page.Objects {
			o.Version, o.Created, o.Updated = "", 0, 0
			if i, listed := index[o.ID()]; listed {
				found(i, &o)
				same[i] = o == objects[i]
			} else {
				b.Deletes = append(b.Deletes, o.ID())
			}
		}
		r.Cursor = page.Next
	}
	for i, o := range objects {
		if !same[i] || job.Recorded(ctx) {
			b.Writes = append(b.Writes, o)
		}
	}
	return nil
}
