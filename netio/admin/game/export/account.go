package export

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/wallet"
)

// Account is the first part of an export, and the output of "throng admin user show".
type Account struct {
	User        string         `json:"user"`
	Username    string         `json:"username"`
	DisplayName string         `json:"display_name"`
	Created     time.Time      `json:"created,omitzero"`
	Banned      bool           `json:"banned"`
	BanReason   string         `json:"ban_reason,omitempty"`
	BanUntil    time.Time      `json:"ban_until,omitzero"`
	Shadowed    bool           `json:"shadowed"`
	MutedUntil  time.Time      `json:"muted_until,omitzero"`
	Verified    time.Time      `json:"verified,omitzero"`
	Identities  []Identity     `json:"identities"`
	Sessions    *int           `json:"sessions,omitempty"`
	Profile     *Profile       `json:"profile,omitempty"`
	Wallet      wallet.Amounts `json:"wallet,omitempty"`
}

// Identity is an id with which a player logs in.
type Identity struct {
	Provider string `json:"provider"`
	ID       string `json:"id"`
}

// Profile holds a player's public details. Metadata is JSON text.
type Profile struct {
	AvatarURL string `json:"avatar_url"`
	Language  string `json:"lang_tag"`
	Location  string `json:"location"`
	Timezone  string `json:"timezone"`
	Metadata  string `json:"metadata"`
}

// NewAccount converts an account. Source.Complete can add its sessions, profile and wallet.
func NewAccount(who *account.FindReply) *Account {
	v := &Account{User: who.User.String(), Username: who.Username,
		DisplayName: who.DisplayName, Banned: who.Banned, Shadowed: who.Shadowed,
		BanReason: who.BanReason, Identities: []Identity{}}
	if who.BanUntil != 0 {
		v.BanUntil = time.UnixMicro(who.BanUntil).UTC()
	}
	if who.MutedUntil != 0 {
		v.MutedUntil = time.UnixMicro(who.MutedUntil).UTC()
	}
	if who.Verified != 0 {
		v.Verified = time.UnixMicro(who.Verified).UTC()
	}
	if who.Created != 0 { // zero if there is no account
		v.Created = time.UnixMicro(who.Created).UTC()
	}
	for _, i := range who.Identities {
		v.Identities = append(v.Identities, Identity(i))
	}
	return v
}

// Complete sets the player's session count in v. If the server has record tables, it also sets the
// player's wallet and profile.
func (s Source) Complete(v *Account, id grid.ID) error {
	list, err := read(s, session.List, &session.ListRequest{User: id})
	if err != nil {
		return err
	}
	v.Sessions = new(len(list.Sessions))
	balances, err := read(s, wallet.Get, &wallet.GetRequest{User: id})
	if fault.CodeOf(err) == fault.FailedPrecondition {
		return nil
	}
	if err == nil {
		v.Wallet = balances.Amounts
		v.Profile, err = s.Profile(id)
	}
	return err
}

// Profile returns a player's profile, or nil if the user has no account.
func (s Source) Profile(id grid.ID) (*Profile, error) {
	found, err := read(s, profile.Get, &profile.GetRequest{Users: []grid.ID{id}})
	if err != nil || len(found.Users) == 0 {
		return nil, err
	}
	p := &found.Users[0].Profile
	return &Profile{p.AvatarURL, p.Language, p.Location, p.Timezone, p.Metadata}, nil
}
