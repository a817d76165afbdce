package nakama

import (
	"encoding/json"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/wallet"
)

var accountMethods = []Method{
	{Name: "GetAccount", Route: "GET /v2/account", Handler: Handle(getAccount)},
	{Name: "UpdateAccount", Route: "PUT /v2/account", Body: "*", Handler: Handle(updateAccount)},
	{Name: "DeleteAccount", Route: "DELETE /v2/account", Handler: Handle(deleteAccount)},
}

// Account is a player's profile together with their private data.
type Account struct {
	User     User     `json:"user" pb:"1"`
	Wallet   JSON     `json:"wallet" pb:"2"`
	Email    string   `json:"email,omitempty" pb:"3"`
	Devices  []Device `json:"devices,omitempty" pb:"4"`
	CustomID string   `json:"custom_id,omitempty" pb:"5"`
	// VerifyTime is set when the player enters a code from an e-mail, or by an import from Nakama.
	VerifyTime time.Time          `json:"verify_time,omitzero" pb:"6"`
	Providers  []ProviderIdentity `json:"providers,omitempty" pb:"8"`
}

// Device is a device ID that is linked to an account.
type Device struct {
	ID string `json:"id" pb:"1"`
}

// NewAccount combines a user with their login identities and wallet.
func NewAccount(u User, x *account.Account, amounts wallet.Amounts) Account {
	out := Account{User: u, Wallet: "{}", VerifyTime: fromSeconds(x.Verified)}
	if len(amounts) > 0 {
		b, _ := json.Marshal(amounts) // a map of integers always encodes
		out.Wallet = JSON(b)
	}
	for _, i := range x.Identities {
		switch i.Provider {
		case account.Custom:
			out.CustomID = i.ID
		case account.Device:
			out.Devices = append(out.Devices, Device{i.ID})
		case account.Email:
			out.Email = i.ID
		}
		if name, isGame := account.GameProviderName(i.Provider); isGame {
			out.Providers = append(out.Providers, ProviderIdentity{name, i.ID})
		}
	}
	return out
}

func getAccount(c *Call, _ *Empty) (out Account, err error) {
	ctx := c.Context()
	c.Tasks.Await(ctx, &c.Caller) // first, because the wallet is read with the profile
	ctx = ReadingUsers(ctx, wallet.Table)
	users, _, err := c.loadUsers(ctx, []grid.ID{c.Caller.User}, nil, withEdgeCounts)
	if err != nil {
		return out, err
	}
	if len(users) == 0 { // the account was just deleted, or the token is older than accounts
		users = append(users, NewUser(new(profile.Profile{}.Of(c.Account))))
	}
	w, err := call.Do(ctx, c.Calls, c.Caller, wallet.Get, &wallet.GetRequest{})
	if fault.CodeOf(err) == fault.FailedPrecondition {
		err = nil // without record tables, wallets are empty
	}
	out = NewAccount(users[0], c.Account, w.Amounts)
	out.Wallet = normalize(out.Wallet)
	return out, err
}

func deleteAccount(c *Call, _ *Empty) (Empty, error) {
	return noReply(do(c, account.Delete, &account.DeleteRequest{}))
}

type updateAccountRequest struct {
	Username    *string `json:"username" pb:"1,value"`
	DisplayName *string `json:"display_name" pb:"2,value"`
	AvatarURL   *string `json:"avatar_url" pb:"3,value"`
	LangTag     *string `json:"lang_tag" pb:"4,value"`
	Location    *string `json:"location" pb:"5,value"`
	Timezone    *string `json:"timezone" pb:"6,value"`
}

// updateStep is one of the separate writes that make up an account update.
type updateStep struct{ check, apply func() error }

// updateAccount changes the account fields that the request sets. This can take several separate
// writes, so all of them are validated before the first one runs.
func updateAccount(c *Call, q *updateAccountRequest) (out Empty, err error) {
	steps := q.steps(c)
	switch {
	case len(steps) == 0:
		return out, invalid("No fields to update.")
	case c.Account.Version == 0: // the token is from a release without accounts
		return out, fault.New(fault.NotFound, "User account not found.")
	case len(steps) > 1:
		for _, step := range steps {
			if err := step.check(); err != nil {
				return out, err
			}
		}
	}
	for i, step := range steps {
		if err := step.apply(); err != nil {
			e := *fault.Of(err)
			if i > 0 {
				e.Message = "A name was changed, but the rest of the update failed: " + e.Message
			}
			return out, &e
		}
	}
	return out, nil
}

func (q *updateAccountRequest) steps(c *Call) (steps []updateStep) {
	add := func(check, apply func() error) { steps = append(steps, updateStep{check, apply}) }
	if q.Username != nil {
		add(func() error { return account.CheckName(*q.Username) }, func() error {
			_, err := do(c, account.Rename, &account.RenameRequest{Name: *q.Username})
			if fault.CodeOf(err) == fault.AlreadyExists { // Nakama's exact message
				err = invalid("rpc error: code = AlreadyExists desc = Username is already in use.")
			}
			return err
		})
	}
	if q.DisplayName != nil {
		add(grid.Names{DisplayName: *q.DisplayName}.Check, func() error {
			_, err := do(c, account.DisplayName, &account.RenameRequest{Name: *q.DisplayName})
			return err
		})
	}
	r := profile.UpdateRequest{
		AvatarURL: q.AvatarURL, Language: q.LangTag, Location: q.Location, Timezone: q.Timezone}
	if r != (profile.UpdateRequest{}) {
		add(func() (err error) {
			if err = r.Check(); err == nil {
				// The profile update needs record tables. Counting nobody's friends checks that
				// they exist, without a round trip to the database.
				_, err = do(c, friend.Count, &friend.CountRequest{})
			}
			return err
		}, func() error {
			_, err := do(c, profile.Update, &r)
			return err
		})
	}
	return steps
}
