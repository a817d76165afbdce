package main

import (
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
)

func register(i runtime.Initializer) error {
	return errors.Join(i.RegisterIAPProvider(shop{}), i.RegisterRpc("buy", buy),
		i.RegisterBeforeLinkApple(describeLink))
}

type fleet struct {
	runtime.FleetManagerInitializer
}

func (*fleet) Init(runtime.Initializer, nakama, runtime.FmCallbackHandler, string) error {
	return nil
}

type shop struct{ runtime.IAPProvider }

func (shop) Name() string                   { return "shop" }
func (shop) NotificationEndpointId() string { return "" }
func (shop) Code() int                      { return 100 }

func (shop) ValidatePurchase(_ ctx, _ logger, _ *sql.DB, _ nakama, payload, _ object,
) ([]*runtime.IAPProviderPurchase, error) {
	order, _ := payload["order"].(string)
	return []*runtime.IAPProviderPurchase{
		{TransactionId: order, ProductId: "gems", PurchaseTime: time.Now()}}, nil
}

type granter interface {
	PurchaseGrant(ctx, *api.ValidatedPurchase, map[string]int64, []*runtime.StorageWrite,
	) (bool, error)
}

func buy(c ctx, _ logger, _ *sql.DB, nk nakama, _ string) (string, error) {
	user := c.Value(runtime.RUNTIME_CTX_USER_ID).(string)
	valid, err := nk.PurchaseValidate(c, "shop", user, object{"order": "A1"}, false)
	if err != nil {
		return "", err
	}
	granted, err := nk.(granter).PurchaseGrant(c, valid.Purchase[0],
		map[string]int64{"gems": 100}, nil)
	return fmt.Sprint(granted), err
}

func describeLink(_ ctx, _ logger, _ *sql.DB, _ nakama, in *api.LinkAppleRequest,
) (*api.LinkAppleRequest, error) {
	if in.Account.Token == "pass" {
		return in, nil
	}
	return nil, runtime.NewError(fmt.Sprint(in.Account.Token, " ", in.ImportEmail.GetValue()), 3)
}
