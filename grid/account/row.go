package account

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// IdentitiesMax is the maximum number of identities per account.
	IdentitiesMax = 500
	// ImportedIdentitiesMax is the maximum number of identities of an account from Nakama.
	ImportedIdentitiesMax = 3000
	// IdentityBytesMax is the maximum length of an identity's id.
	IdentityBytesMax = 255
	// SecretBytesMax is the maximum length of a password hash.
	SecretBytesMax = 128

	providerBytesMax = 16
)

// FirstVersion is the Version of an account whose logins were never revoked all at once.
const FirstVersion = 1

// Account is a player's account.
type Account struct {
	User grid.ID
	grid.Names
	Created    int64 // seconds since 1970
	Banned     bool
	Identities []Identity
	Secret     []byte // password hash; nil if there is no password
	Renamed    int64  // Unix seconds of the last username or display name change, or 0
	// Shadowed is set if the player is shadow-banned. Replies to players never reveal it.
	Shadowed bool
	Verified int64 // when the e-mail address was verified, in Unix seconds, or 0

	BanReason string // a note for staff, which clients never receive
	BanUntil  int64  // when the ban ends, in Unix microseconds; 0 if it is permanent

	MuteReason string // a note for staff, which clients never receive
	MutedUntil int64  // when the mute ends, in Unix microseconds; 0 if the player is not muted

	// Version is the version that valid tokens must carry. It is the logical time at which all
	// logins were last revoked, or FirstVersion if they never were.
	Version  uint64
	revoked  []revocation
	fraction int64 // sub-second part of the creation time, in microseconds
	removal  removal
}

// identity returns the index of i in x.Identities, or -1.
func (x *Account) identity(i Identity) int { return slices.Index(x.Identities, i) }

// of returns the account's login identity from the given provider. It is meant for providers that
// allow only one identity per account.
func (x *Account) of(provider string) (i Identity, found bool) {
	at := slices.IndexFunc(x.Identities, func(i Identity) bool { return i.Provider == provider })
	if at < 0 {
		return i, false
	}
	return x.Identities[at], true
}

// Email returns the account's e-mail address, or "".
func (x *Account) Email() string {
	i, _ := x.of(Email)
	return i.ID
}

// has reports whether the account owns the given username or identity.
func (x *Account) has(h handle) bool {
	if h[0] == aName {
		return x.Username == string(h[1:])
	}
	return slices.ContainsFunc(x.Identities,
		func(i Identity) bool { return idHandle(i.User()) == h })
}

const (
	// accountFields is the number of required fields in an encoded account, not counting the user
	// id.
	accountFields = 7
	// renamedFields is the number of fields added to an encoded account once its username or
	// display name has changed.
	renamedFields = 2
	// shadowedFields is the number of fields added to the encoded account of a shadow-banned user.
	shadowedFields = renamedFields + 1
	// verifiedFields is the number of fields added to an encoded account that has a Verified time.
	verifiedFields = shadowedFields + 1
	// banFields is the number of fields added to an encoded account whose ban has a reason or end.
	banFields = verifiedFields + 2
	// muteFields is the number of fields added to the encoded account of a muted user.
	muteFields = banFields + 2
	// removalFields is the number of fields added to the encoded account of a guest who is being
	// removed.
	removalFields = muteFields + 1
)

// fields returns the number of fields in the account's encoding.
func (x *Account) fields() int {
	switch {
	case x.removal != kept:
		return accountFields + removalFields
	case x.MutedUntil != 0:
		return accountFields + muteFields
	case x.BanReason != "" || x.BanUntil != 0:
		return accountFields + banFields
	case x.Verified != 0:
		return accountFields + verifiedFields
	case x.Shadowed:
		return accountFields + shadowedFields
	case x.Renamed == 0 && x.DisplayName == "":
		return accountFields
	}
	return accountFields + renamedFields
}

// encode returns the account's value in the users table.
func (x *Account) encode() []byte {
	return x.append(pack.AppendArray(make([]byte, 0, 128), x.fields()))
}

func (x *Account) append(b []byte) []byte {
	b = pack.AppendInt(pack.AppendString(b, x.Username), x.storedCreation())
	b = pack.AppendUint(pack.AppendBool(b, x.Banned), x.Version)
	b = pack.AppendArray(b, 2*len(x.Identities))
	for _, i := range x.Identities {
		b = pack.AppendString(pack.AppendString(b, i.Provider), i.ID)
	}
	b = pack.AppendArray(pack.AppendBytes(b, x.Secret), 3*len(x.revoked))
	for i := range x.revoked {
		r := &x.revoked[i]
		b = pack.AppendInt(pack.AppendBool(pack.AppendBytes(b, r.login[:]), r.refresh), r.until)
	}
	if x.fields() > accountFields {
		b = pack.AppendInt(pack.AppendString(b, x.DisplayName), x.Renamed)
	}
	if x.fields() >= accountFields+shadowedFields {
		b = pack.AppendBool(b, x.Shadowed)
	}
	if x.fields() >= accountFields+verifiedFields {
		b = pack.AppendInt(b, x.Verified)
	}
	if x.fields() >= accountFields+banFields {
		b = pack.AppendInt(pack.AppendString(b, x.BanReason), x.BanUntil)
	}
	if x.fields() >= accountFields+muteFields {
		b = pack.AppendInt(pack.AppendString(b, x.MuteReason), x.MutedUntil)
	}
	if x.fields() >= accountFields+removalFields {
		b = pack.AppendUint(b, uint64(x.removal))
	}
	return b
}

// decode reads an encoded account. The more argument is the number of optional fields that follow
// the required ones.
func (x *Account) decode(in *pack.Cursor, more int) (err error) {
	x.Username = string(in.String())
	x.setCreation(in.Int())
	x.Banned, x.Version = in.Bool(), in.Uint()
	for n := in.Array(); n >= 2 && in.Err() == nil; n -= 2 {
		i := Identity{string(in.String()), string(in.String())}
		if err := cmp.Or(in.Err(), i.check()); err != nil {
			return err
		}
		x.Identities = append(x.Identities, i)
	}
	x.Secret = slices.Clone(in.Bytes())
	for n := in.Array(); n >= 3 && in.Err() == nil; n -= 3 {
		var r revocation
		copy(r.login[:], in.Bytes())
		r.refresh, r.until = in.Bool(), in.Int()
		x.revoked = append(x.revoked, r)
	}
	if more >= renamedFields {
		x.DisplayName, x.Renamed = string(in.String()), in.Int()
		more -= renamedFields
	}
	if more > 0 {
		x.Shadowed = in.Bool()
		more--
	}
	if more > 0 {
		x.Verified = in.Int()
		more--
	}
	if more >= 2 {
		x.BanReason, x.BanUntil = string(in.String()), in.Int()
		more -= 2
	}
	if more >= 2 {
		x.MuteReason, x.MutedUntil = string(in.String()), in.Int()
		more -= 2
	}
	if more > 0 {
		x.removal = removal(in.Uint())
		more--
	}
	if err := in.End(more); err != nil {
		return err
	}
	return checkStoredName(x.Username)
}

func (i Identity) check() error {
	tooLong := len(i.Provider) > providerBytesMax && !IsSocial(i.Provider)
	if i.Provider == "" || tooLong || len(i.ID) > IdentityBytesMax {
		return i.invalid()
	}
	return nil
}

func (i Identity) invalid() error {
	return fault.New(fault.InvalidArgument, "%.50q of %.50q is no identity: want 1 to %d "+
		"bytes, and a provider", i.ID, i.Provider, IdentityBytesMax)
}

// parseAccount decodes an account from its value in the users table.
func parseAccount(user grid.ID, value string) (*Account, error) {
	x, in := &Account{User: user}, pack.NewCursor([]byte(value))
	if err := x.decode(&in, in.Fields(accountFields)); err != nil {
		return nil, fmt.Errorf("the account of %v: %w", user, err)
	}
	return x, nil
}
