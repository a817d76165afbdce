// Command bindings is the module of TestBindings. It has one more file for each version of
// nakama-common, with the function register.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
)

type (
	ctx    = context.Context
	logger = runtime.Logger
	nakama = runtime.NakamaModule
	object = map[string]any
)

func InitModule(_ ctx, _ logger, _ *sql.DB, _ nakama, i runtime.Initializer) error {
	return errors.Join(i.RegisterAuthenticateProvider("Discord", discord{}),
		i.RegisterBeforeAuthenticate(trim), i.RegisterFleetManagerByName("eu", new(fleet)),
		i.RegisterRpc("about", about), register(i))
}

type discord struct{}

func (discord) Authenticate(_ ctx, _ logger, _ *sql.DB, _ nakama, payload object,
) (runtime.AuthenticateProviderResult, error) {
	id, _ := payload["id"].(string)
	if id == "wrong" {
		return nil, runtime.NewError("the code is wrong", 16)
	}
	return &runtime.DefaultAuthenticateProviderResult{ProviderUserID: id}, nil
}

func (discord) GetFriends(ctx, logger, *sql.DB, nakama, object, runtime.AuthenticateProviderResult,
) ([]string, bool, error) {
	return []string{"ada"}, false, nil
}

func trim(_ ctx, _ logger, _ *sql.DB, _ nakama, in *api.AuthenticateRequest,
) (*api.AuthenticateRequest, error) {
	if in.Account.Provider == "alias" {
		in.Account.Provider = "discord"
	}
	return in, nil
}

func about(c ctx, _ logger, _ *sql.DB, nk nakama, _ string) (string, error) {
	user, _, created, err := nk.Authenticate(c, "discord", object{"id": "ada"}, "", "", false)
	if err != nil {
		return "", err
	}
	account, err := nk.AccountGetId(c, user)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(created, " ", account.Providers[0].ProviderUserId, " ",
		nk.GetFleetManagerByName("eu") != nil, " ", nk.GetFleetManager() != nil), nil
}
