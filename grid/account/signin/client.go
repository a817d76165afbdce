package signin

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/profile"
)

// Client serves one request. It acts with a backend's rights, so its caller decides which user the
// request may change.
type Client struct {
	Providers Providers     // nil if no provider is configured
	Game      GameProviders // may be nil
	Accounts  *account.Client
	Context   func() context.Context // returns the context for one step of the request
	Grant     grid.Grant             // the authority of the player who asks; zero for server code
}

// LoginOptions configures Client.Login.
type LoginOptions struct {
	Create   bool   // create the account if it does not exist
	Username string // for a new account; generated if empty
	Imports
}

// Imports selects what is copied from a provider, besides the player's name and picture.
type Imports struct {
	Friends bool
	Email   bool // only to an account without an address, and at a login only to a new one
}

// LoggedIn is the result of Client.Login.
type LoggedIn struct {
	*account.Account
	Created bool
	Vars    map[string]string // what the provider adds to the session's variables
}

func do[Q grid.Request, R any](c Client, op grid.Operation[Q, R], r Q) (R, error) {
	by := grid.Caller{Server: true, Heard: true}
	if c.Grant != (grid.Grant{}) {
		by.Peer = &grid.Peer{Grant: c.Grant}
	}
	return call.Do(c.Context(), c.Accounts.Calls, by, op, r)
}

// OIDC reports whether a custom ID is really a token from a configured OpenID Connect issuer.
// Nakama's SDKs have no other way to send such a token.
func OIDC(all Providers, provider, id string) (c Credential, ok bool) {
	if all != nil && provider == account.Custom {
		c = Credential{Provider: all.IssuerOf(id), Token: id}
	}
	return c, c.Provider != ""
}

func (c Client) verify(proof Credential) (Player, error) {
	provider := proof.Provider
	if name, isGame := account.GameProviderName(provider); isGame {
		return c.verifyWithGame(name, proof.Token)
	}
	configured := c.Providers != nil && c.Providers.Configured(provider)
	// For Apple and Steam, Nakama reports missing configuration before a missing token.
	switch field := proof.missing(); {
	case field != "" && (configured || provider != account.Apple && provider != account.Steam):
		return Player{}, fault.New(fault.InvalidArgument, "%s is required.", field)
	case !configured:
		return Player{}, fault.New(fault.FailedPrecondition,
			"%s authentication is not configured.", Label(provider))
	}
	p, err := c.Providers.Verify(c.Context(), proof)
	return p, explain(provider, err)
}

// redeem verifies a credential, runs the action that it authorizes, and then records its use.
func (c Client) redeem(proof Credential, action func(Player) error) (Player, error) {
	p, err := c.verify(proof)
	if err != nil {
		return p, err
	}
	checkOnly := p.Use
	checkOnly.Life = 0
	if err := c.spend(proof.Provider, checkOnly); err != nil {
		return p, err
	}
	if err := action(p); err != nil {
		return p, err
	}
	return p, c.spend(proof.Provider, p.Use)
}

func (c Client) spend(provider string, use account.SingleUse) error {
	if use == (account.SingleUse{}) {
		return nil
	}
	err := c.Accounts.Spend(c.Context(), use)
	if fault.CodeOf(err) == fault.Unauthenticated {
		c.Providers.Replayed(provider)
	}
	return explain(provider, err)
}

// Login returns the account of a credential's owner. It succeeds even if the player's username,
// profile or friends cannot be copied from the provider.
func (c Client) Login(proof Credential, o LoginOptions) (LoggedIn, error) {
	var l LoggedIn
	provider := proof.Provider
	p, err := c.redeem(proof, func(p Player) (err error) {
		id := account.Identity{Provider: provider, ID: p.ID}
		l.Account, err = c.relink(id, p.PreviousID)
		if fault.CodeOf(err) == fault.NotFound {
			l.Account, l.Created, err = c.findOrCreate(id, p.Username, o)
		}
		if err == nil && l.Banned {
			return account.ErrBanned
		}
		return err
	})
	if err != nil {
		return LoggedIn{}, err
	}
	if l.Created || provider == account.Google {
		c.optional(provider, "fill the profile", c.fillProfile(l.User, p))
	}
	c.copyFrom(provider, p, l.User, Imports{Friends: o.Friends, Email: o.Email && l.Created})
	l.Vars = p.Vars
	return l, nil
}

// findOrCreate returns the account of an identity. If the provider has offered a username, a new
// account gets the first that is usable of that name, the client's and a generated one.
func (c Client) findOrCreate(
	id account.Identity, offered string, o LoginOptions,
) (x *account.Account, created bool, err error) {
	login := func(name string) (*account.Account, bool, error) {
		return c.Accounts.Login(c.Context(), account.Registration{Identity: id, Name: name},
			o.Create)
	}
	if offered == "" {
		return login(o.Username)
	}
	unusable := checkOfferedName(offered)
	if unusable == nil {
		x, created, err = login(offered)
		if fault.CodeOf(err) != fault.AlreadyExists {
			return x, created, err
		}
		unusable = err
	}
	x, created, err = login(o.Username)
	if fault.CodeOf(err) == fault.AlreadyExists {
		// The client cannot expect its name to be used, so it may have no way to offer another.
		x, created, err = login("")
	}
	if created {
		c.optional(id.Provider, "use the provider's username", unusable)
	}
	return x, created, err
}

func checkOfferedName(name string) error {
	if strings.ContainsRune(name, utf8.RuneError) { // a script may have cut a character in half
		return errors.New("the username is not valid Unicode")
	}
	return account.CheckName(name)
}

// copyFrom runs the imports that a login or link has asked for, and reports those that fail.
func (c Client) copyFrom(provider string, p Player, user grid.ID, imports Imports) {
	if imports.Email && p.Email != "" {
		err := c.Accounts.AddEmail(c.Context(), c.Grant, user, p.Email)
		c.optional(provider, "store the email address", err)
	}
	if imports.Friends && p.Friends != nil {
		c.optional(provider, "import friends", c.importFriends(user, provider, p, p.ResetFriends))
	}
}

// relink finds the account of a player whose ID the provider has replaced, and links the new ID to
// it. The error is NOT_FOUND if there is no previous ID, or no account for either ID.
func (c Client) relink(id account.Identity, previous string) (*account.Account, error) {
	if previous == "" {
		return nil, errNoPreviousID
	}
	x, err := c.Accounts.Of(c.Context(), id)
	if fault.CodeOf(err) != fault.NotFound {
		return x, err
	}
	x, err = c.Accounts.Of(c.Context(), account.Identity{Provider: id.Provider, ID: previous})
	if err != nil {
		return nil, err
	}
	return x, c.Accounts.Link(c.Context(), x.User, id, nil)
}

var errNoPreviousID = fault.New(fault.NotFound, "the player has no previous ID")

// Link adds a credential's identity to an account, replacing any other from the same provider. It
// never replaces the account's email address.
func (c Client) Link(user grid.ID, proof Credential, imports Imports) error {
	provider := proof.Provider
	p, err := c.redeem(proof, func(p Player) error {
		id := account.Identity{Provider: provider, ID: p.ID}
		// An account that still has the previous ID keeps its login.
		_, err := c.relink(id, p.PreviousID)
		if err != nil && fault.CodeOf(err) != fault.NotFound {
			return err
		}
		return c.Accounts.LinkWith(c.Context(), c.Grant, user, id, nil)
	})
	if fault.CodeOf(err) == fault.AlreadyExists {
		return fault.New(fault.AlreadyExists, "%s ID is already in use.", Label(provider))
	} else if err != nil {
		return err
	}
	c.optional(provider, "fill the profile", c.fillProfile(user, p))
	c.copyFrom(provider, p, user, imports)
	return nil
}

// Unlink removes a provider from an account. The credential may be empty except for its Provider.
// Otherwise it must be valid and belong to the linked identity.
func (c Client) Unlink(user grid.ID, proof Credential) (err error) {
	var p Player
	if proof != (Credential{Provider: proof.Provider}) {
		if p, err = c.verify(proof); err != nil {
			return err
		}
	}
	_, err = do(c, account.Unlink, &account.UnlinkRequest{User: user,
		Identity: account.Identity{Provider: proof.Provider, ID: p.ID}})
	return err
}

func (c Client) optional(provider, step string, err error) {
	if err != nil && c.Providers != nil {
		c.Providers.Skipped(provider, step, err)
	}
}

// fillProfile copies the provider's name and picture to the profile fields that are empty.
func (c Client) fillProfile(user grid.ID, p Player) error {
	if p.Name == "" && p.Picture == "" {
		return nil
	}
	reply, err := do(c, profile.Get, &profile.GetRequest{Users: []grid.ID{user}})
	if err != nil || len(reply.Users) == 0 {
		return err
	}
	var nameErr, pictureErr error // one unusable value must not cost the other
	if reply.Users[0].DisplayName == "" && p.Name != "" {
		nameErr = c.Accounts.SetDisplayName(c.Context(), user, p.Name)
	}
	if reply.Users[0].AvatarURL == "" && p.Picture != "" {
		update := &profile.UpdateRequest{User: user, AvatarURL: &p.Picture}
		_, pictureErr = do(c, profile.Update, update)
	}
	return errors.Join(nameErr, pictureErr)
}
