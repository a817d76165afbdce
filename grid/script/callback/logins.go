package callback

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/script/nk"
)

const (
	// ProviderFriendsMax is how many friends a login provider may return for one player.
	ProviderFriendsMax = 5000
	// loginResultBytesMax leaves room for that many ids of the greatest length.
	loginResultBytesMax = 1 << 20
)

// Login is the argument of a login provider in Go, which sets Result.
type Login struct {
	Payload string // a JSON object
	Result  LoginResult
}

// LoginResult is what a login provider returns. Only ID is required.
type LoginResult struct {
	ID           string
	Username     string
	Vars         map[string]string
	Friends      []string // their ids with the provider
	ResetFriends bool     // end all other friendships
}

// VerifyLogin implements signin.GameProviders.
func (s *Set) VerifyLogin(ctx context.Context, name, payload string) (signin.Player, error) {
	k := nk.Key{Mode: nk.LoginProvider, Name: name}
	if !s.Registered[k] {
		return signin.Player{}, signin.ErrNoProvider(name)
	}
	login := &Login{Payload: payload}
	err := s.callProvider(ctx, k, grid.ID{}, func(vm nk.VM, run Run) error {
		if err := login.call(k, vm, run); err != nil {
			return err
		}
		return login.Result.check(name)
	})
	if err != nil {
		return signin.Player{}, err
	}
	budget.MarkChanged(ctx) // the provider may have used up the credential
	return login.Result.player(), nil
}

func (l *Login) call(k nk.Key, vm nk.VM, run Run) error {
	if vm == nil {
		_, err := run(k, 0, l)
		return err
	}
	out, err := run(k, 1, nk.JSON(l.Payload))
	if err != nil {
		return err
	}
	if out[0].Kind != nk.KindTable {
		return errors.New("the login provider has returned no result")
	}
	text, err := vm.EncodeJSON(out[0], loginResultBytesMax, true)
	if err == nil {
		l.Result, err = parseLoginResult(text)
	}
	if err != nil {
		return fmt.Errorf("the login provider's result is invalid: %w", err)
	}
	return nil
}

// parseLoginResult reads a script's result, with the field names of Lua or JavaScript.
func parseLoginResult(text []byte) (LoginResult, error) {
	var r struct {
		LuaID        string            `json:"provider_user_id"`
		ID           string            `json:"providerUserId"`
		Username     string            `json:"username"`
		Vars         map[string]string `json:"vars"`
		Friends      json.RawMessage   `json:"friends"`
		LuaReset     bool              `json:"reset_friends"`
		ResetFriends bool              `json:"resetFriends"`
	}
	err := json.Unmarshal(text, &r)
	result := LoginResult{ID: cmp.Or(r.LuaID, r.ID), Username: r.Username, Vars: r.Vars,
		ResetFriends: r.LuaReset || r.ResetFriends}
	if err == nil && r.Friends != nil && string(r.Friends) != "{}" { // Lua's empty list
		err = json.Unmarshal(r.Friends, &result.Friends)
	}
	return result, err
}

func (r *LoginResult) check(provider string) error {
	_, err := account.NewGameIdentity(provider, r.ID)
	if err == nil && strings.ContainsRune(r.ID, utf8.RuneError) {
		err = errors.New("the id is not valid Unicode") // two ids may have become the same
	}
	if err == nil && r.Username != "" {
		err = account.CheckName(r.Username)
	}
	if err == nil && len(r.Friends) > ProviderFriendsMax {
		err = fmt.Errorf("it has more than %d friends", ProviderFriendsMax)
	}
	if err != nil {
		return fmt.Errorf("the login provider's result is invalid: %v", err)
	}
	return nil
}

func (r *LoginResult) player() signin.Player {
	p := signin.Player{ID: r.ID, Username: r.Username, Vars: r.Vars, ResetFriends: r.ResetFriends}
	if len(r.Friends) > 0 || r.ResetFriends {
		p.Friends = func(context.Context) ([]string, error) { return r.Friends, nil }
	}
	return p
}
