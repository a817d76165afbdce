//go:build nakama148 || nakama149

package golang

import (
	"encoding/json"
	"errors"
	"reflect"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/nk"
)

func (i *initializer) RegisterAuthenticateProvider(
	name string, provider runtime.AuthenticateProvider,
) error {
	if provider == nil {
		return errors.New("authenticate provider cannot be nil")
	}
	stored, err := account.GameProvider(name)
	if err != nil {
		return err
	}
	name, _ = account.GameProviderName(stored)
	return i.register(nk.LoginProvider, name, provider.Authenticate, func(c *call) (any, error) {
		return nil, c.verifyLogin(provider, c.Args[0].(*callback.Login))
	})
}

func (c *call) verifyLogin(provider runtime.AuthenticateProvider, l *callback.Login) error {
	var payload map[string]any
	if err := json.Unmarshal([]byte(l.Payload), &payload); err != nil {
		return err
	}
	result, err := provider.Authenticate(c.ctx, c.log, c.db, c.nk, payload)
	if err != nil {
		return err
	}
	if v := reflect.ValueOf(result); !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil() {
		return errors.New("the login provider has returned no result")
	}
	l.Result = callback.LoginResult{ID: result.GetProviderUserID(),
		Username: result.GetUsername(), Vars: result.GetVars()}

	friends, reset, err := provider.GetFriends(c.ctx, c.log, c.db, c.nk, payload, result)
	if err != nil { // as with Facebook and Steam, the login succeeds without them
		c.log.Warn("a login provider has failed to list a player's friends: %v", err)
		return nil
	}
	l.Result.Friends = friends
	l.Result.ResetFriends = reset
	return nil
}
