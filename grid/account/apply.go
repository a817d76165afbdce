package account

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/deletions"
	"github.com/thronggrid/throng/grid/account/renames"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of internal account commands and queries, which only nodes send. Every command is
// encoded as a value of type body.
const (
	// KindHold reserves a username or login identity for a user. The command goes to the slot that
	// the username or identity hashes to. The reply is a holdReply.
	KindHold grid.Kind = 0x0581
	// KindSettle reports whether a user now owns a username or identity; body.flag is true if so.
	// It is sent to the slot that the username or identity hashes to.
	KindSettle grid.Kind = 0x0582
	// KindAsk asks a user's slot whether the user owns a reserved username or identity. The answer
	// is sent as a KindSettle.
	KindAsk grid.Kind = 0x0583

	// KindCreate creates an account and replies with it. The login identity and the new user id
	// must both hash to the receiving slot.
	KindCreate grid.Kind = 0x0584

	// The following commands and queries are sent to the user's slot, unless noted otherwise.
	KindSetName        grid.Kind = 0x0585 // changes the username
	KindAddIdentity    grid.Kind = 0x0586 // links an identity or changes the password
	KindRemoveIdentity grid.Kind = 0x0587
	KindEndLogins      grid.Kind = 0x0588 // revokes the tokens of one login, or of all logins
	KindSetBanned      grid.Kind = 0x0589 // bans if body.flag is set, otherwise unbans
	KindRemove         grid.Kind = 0x058a
	// KindEndOthers ends a user's existing sessions and logins, and replies with the account.
	KindEndOthers grid.Kind = 0x058b

	// KindFind queries the account that owns a username or identity. It is sent to the slot that
	// the username or identity hashes to. The body is a findQuery.
	KindFind grid.Kind = 0x058c
	KindGet  grid.Kind = 0x058d // queries an account; the body is a call.UserQuery

	KindSetDisplayName grid.Kind = 0x058e // sets the display name to body.text
	KindSetShadowed    grid.Kind = 0x058f // shadow-bans if body.flag is set, otherwise unbans

	kindSetMuted     grid.Kind = 0x05a1
	kindConfirm      grid.Kind = 0x05a2
	kindTakeIdentity grid.Kind = 0x05a3
	kindRecreate     grid.Kind = 0x05a4
	kindReclaim      grid.Kind = 0x05a9
)

// unknownCommandPrefix is the prefix of the error message for unknown commands.
const unknownCommandPrefix = "accounts have no command"

// ErrBanned is returned when a banned user tries to log in.
var ErrBanned = fault.New(fault.PermissionDenied, "User account banned.")

var (
	errNone      = fault.New(fault.NotFound, "User account not found.")
	errTaken     = fault.New(fault.AlreadyExists, "It is already in use.")
	errNameTaken = fault.Define(fault.AlreadyExists, "account.name_taken",
		"Username is already in use.")
	errLast = fault.New(fault.PermissionDenied,
		"Cannot unlink last account identifier. Check profile exists and is not last link.")
	errLate = fault.Define(fault.Aborted, "account.reservation_expired",
		"the reservation of the username or identity expired: retry")
	errRace = fault.New(fault.Aborted,
		"the account was made, or linked, at the same time: log in again")
	errFull = fault.New(fault.ResourceExhausted, "a slot has %d accounts, names or identities: "+
		"there is no room for more", RowsMax)
)

var commands = grid.Handlers[*Accounts]{
	KindHold:           grid.Command((*Accounts).hold),
	KindSettle:         grid.Action((*Accounts).settle),
	KindAsk:            grid.Action((*Accounts).answer),
	KindCreate:         (*Accounts).create,
	KindEndOthers:      (*Accounts).endOthers,
	KindSetName:        changing((*Accounts).setName),
	KindSetDisplayName: changing((*Accounts).setDisplayName),
	KindAddIdentity:    changing((*Accounts).link),
	KindRemoveIdentity: changing((*Accounts).removeIdentity),
	KindEndLogins:      changing((*Accounts).logout),
	KindSetBanned:      changing((*Accounts).setBanned),
	kindSanction:       grid.Action((*Accounts).sanction),
	kindExtendBan:      extending(KindSetBanned),
	kindExtendMute:     extending(kindSetMuted),
	KindSetShadowed:    changing((*Accounts).setShadowed),
	KindRemove:         changing((*Accounts).delete),
	KindSpend:          grid.Action((*Accounts).spend),
	kindSetMuted:       changing((*Accounts).setMuted),
	kindConfirm:        changing((*Accounts).confirm),
	kindReclaim:        grid.Command((*Accounts).reclaim),
	kindTakeIdentity:   changing((*Accounts).takeIdentity),
	kindRecreate:       grid.Action((*Accounts).recreate),
	kindImport:         (*Accounts).applyImport,
	kindRestore:        grid.Action((*Accounts).restore),
	kindReinstate:      grid.Action((*Accounts).reinstate),
	kindSetVerified:    changing((*Accounts).setVerified),
	kindDisplace:       grid.Action((*Accounts).displace),
	kindBarrier:        grid.Action(func(*Accounts, *grid.Turn, struct{}) error { return nil }),
	kindRehash:         grid.Action((*Accounts).rehash),
	kindUse:            changing((*Accounts).use),
	kindMarkGuest:      grid.Action((*Accounts).markGuest),
	kindLockGuest:      grid.Command((*Accounts).lockGuest),
	kindUnlockGuest:    grid.Action((*Accounts).unlockGuest),
}

// Apply executes one account command. It implements grid.State.
func (a *Accounts) Apply(t *grid.Turn, kind grid.Kind, b, out []byte) ([]byte, error) {
	return commands.Run(a, unknownCommandPrefix, t, kind, b, out)
}

// changing returns the Handler of a command that modifies an existing account.
func changing(change func(*Accounts, *grid.Turn, *Account, body) error) grid.Handler[*Accounts] {
	return grid.Action(func(a *Accounts, t *grid.Turn, r body) error {
		if err := r.identity.checkLevel(t); err != nil {
			return err
		}
		x := a.account(r.user)
		switch {
		case x == nil:
			return errNone
		case r.grant != grid.Grant{} && t.FeatureLevel >= grid.GrantLevel && !x.Accepts(r.grant):
			return grid.ErrRevoked
		}
		return change(a, t, x, r)
	})
}

// create creates an account for a login identity, such as a device id, that is not linked to one.
//
// r.handle is the username. If it hashes to another slot, it must already be reserved there.
//
// r.user is the new account's user id, which is normally derived from the identity. User ids are
// never reused, so if the identity once belonged to another account, the caller must instead choose
// an unused id that hashes to this slot.
func (a *Accounts) create(t *grid.Turn, b, out []byte) ([]byte, error) {
	r, err := decodeClaim(new(pack.NewCursor(b)))
	if err != nil {
		return out, err
	}
	if err := r.identity.checkLevel(t); err != nil {
		return out, err
	}
	own := r.identity.User()
	id := idHandle(own)
	owner, isNew := a.owner(id)
	_, reserved := a.reservation(id)
	switch {
	case r.identity.Provider == "" || r.handle[0] != aName || id.slot() != t.Slot ||
		grid.SlotOf(r.user[:]) != t.Slot:
		return out, fault.New(fault.InvalidArgument, "an account of %v for %q", r.user, r.identity)
	case owner != nobody || reserved || isNew != (r.user == own) || a.account(r.user) != nil:
		return out, errRace
	case a.users.rows.Len() >= RowsMax:
		return out, errFull
	}
	if err := a.take(t, r.user, r.handle, r.until); err != nil {
		return out, err
	}
	x := &Account{User: r.user, Username: string(r.handle[1:]),
		Created: t.Stamp / 1_000_000, Version: FirstVersion,
		Identities: []Identity{r.identity}, Secret: r.secret}
	if t.FeatureLevel >= exactCreationLevel {
		x.fraction = t.Stamp % 1_000_000
	}
	a.setAccount(t, x)
	a.setOwner(id, r.user)
	t.Events().Add(accountCreated, event.ID(x.User), event.Text(x.Username),
		event.Text(r.identity.Provider))
	return x.appendReply(out), nil
}

func (a *Accounts) setName(t *grid.Turn, x *Account, r body) error {
	if r.handle == "" || r.handle[0] != aName {
		return fault.New(fault.InvalidArgument, "%q is no name", r.handle)
	}
	if err := a.take(t, x.User, r.handle, r.until); err != nil || x.has(r.handle) {
		return err
	}
	release(t, x.User, nameHandle(x.Username), Identity{})
	renames.Add(t, x.User, x.Username)
	x.Username = string(r.handle[1:])
	a.storeRenamed(t, x)
	return nil
}

func (a *Accounts) setDisplayName(t *grid.Turn, x *Account, r body) error {
	if err := (grid.Names{DisplayName: r.text}).Check(); err != nil || x.DisplayName == r.text {
		return err
	}
	renames.Add(t, x.User, x.Username)
	x.DisplayName = r.text
	a.storeRenamed(t, x)
	return nil
}

// storeRenamed stores an account whose username or display name has changed, and announces it.
func (a *Accounts) storeRenamed(t *grid.Turn, x *Account) {
	x.Renamed = t.Stamp / 1_000_000
	a.setAccount(t, x)
	t.Events().Add(accountRenamed, event.ID(x.User), event.Text(x.Username),
		event.Text(x.DisplayName))
	t.Sessions.Renamed(t, x.User)
}

func (a *Accounts) setShadowed(t *grid.Turn, x *Account, r body) error {
	if x.Shadowed != r.flag {
		x.Shadowed = r.flag
		a.setAccount(t, x)
		t.Events().Add(accountShadowed, event.ID(x.User), event.Bool(x.Shadowed))
		t.Sessions.Renamed(t, x.User) // also propagates the shadow ban flag
	}
	return nil
}

// link adds a login identity to an account. The new identity replaces any earlier one from the same
// provider, except that an account can have several devices.
func (a *Accounts) link(t *grid.Turn, x *Account, r body) error {
	if r.identity.Provider == "" {
		return fault.New(fault.InvalidArgument, "an account cannot have an identity of no provider")
	}
	if x.removal == locked {
		return errRemoving
	}
	if t.FeatureLevel >= workingLoginLevel {
		if r.flag && x.Email() != "" { // see Client.AddEmail
			return errHasEmail
		}
		if err := x.checkReplacement(r.identity, r.secret); err != nil {
			return err
		}
	}
	isNew := x.identity(r.identity) < 0
	was, replaces := x.of(r.identity.Provider)
	replaces = replaces && isNew && r.identity.Provider != Device
	limit := IdentitiesMax
	if !x.User.IsDerived() {
		limit = ImportedIdentitiesMax
	} else if t.FeatureLevel < 4 {
		limit = 50 // as on older replicas
	}
	if isNew && !replaces && len(x.Identities) >= limit {
		return fault.New(fault.ResourceExhausted,
			"an account has at most %d ids to log in with: unlink one first", limit)
	}
	if err := a.take(t, x.User, idHandle(r.identity.User()), r.until); err != nil {
		return err
	}
	if replaces {
		unlink(t, x, x.identity(was))
	}
	if isNew {
		x.Identities = append(x.Identities, r.identity)
	}
	if len(r.secret) > 0 {
		x.Secret = r.secret
	}
	a.setAccount(t, x)
	t.Events().Add(accountLinked, event.ID(x.User), event.Text(r.identity.Provider))
	return nil
}

func (a *Accounts) removeIdentity(t *grid.Turn, x *Account, r body) error {
	at := x.identity(r.identity)
	if at < 0 || len(x.Identities) == 1 {
		return errLast
	}
	if t.FeatureLevel >= workingLoginLevel && !x.hasLoginBesides(r.identity) {
		return errLast
	}
	unlink(t, x, at)
	a.setAccount(t, x)
	t.Events().Add(accountUnlinked, event.ID(x.User), event.Text(r.identity.Provider))
	return nil
}

func unlink(t *grid.Turn, x *Account, at int) {
	release(t, x.User, idHandle(x.Identities[at].User()), Identity{})
	if x.Identities[at].Provider == Email {
		x.Secret = nil
		if t.FeatureLevel >= supportLevel {
			x.Verified = 0
		}
	}
	x.Identities = slices.Delete(x.Identities, at, at+1)
}

func (a *Accounts) delete(t *grid.Turn, x *Account, r body) error {
	a.remove(t, x)
	a.rememberDeletion(t, x.User)
	deletions.Announce(t, x.User, r.receivers)
	return nil
}

// remove deletes an account. Its user id is never reused.
func (a *Accounts) remove(t *grid.Turn, x *Account) {
	for _, i := range x.Identities {
		release(t, x.User, idHandle(i.User()), Identity{})
	}
	var heir Identity
	if len(x.Identities) > 0 { // an imported account may have none
		heir = x.Identities[0]
	}
	release(t, x.User, nameHandle(x.Username), heir)
	a.setRow(t, x.User, "")
	a.forgetDay(x.User)
	// The user id was derived from a login identity. Mark that identity as released, so that the id
	// is not reused. Skip this if another account now owns the identity.
	first := idHandle(x.User)
	if _, isNew := a.owner(first); isNew || t.FeatureLevel < 3 {
		a.setOwner(first, nobody)
	}
	t.Sessions.EndAll(t, x.User, grid.LoggedOut)
}
