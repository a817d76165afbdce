package purchase

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
)

const samsungURL = "https://iap.samsungapps.com/iap/v6/receipt?purchaseID="

func (s session) verifySamsung(
	ctx context.Context, q *purchase.Receipt,
) ([]purchase.Purchase, error) {
	id := q.Data
	if !plainID.MatchString(id) {
		return nil, purchase.Refusal("The purchase ID is malformed.")
	}
	if raw, err := hex.DecodeString(id); err == nil {
		id = hex.EncodeToString(raw) // a change of case must not make a purchase new
	}
	var r struct {
		Status, Mode, PackageName, ItemID, PurchaseDate string
		ErrorCode                                       scalar
	}
	text, err := s.fetch(ctx, request{URL: samsungURL + id}, &r)
	switch {
	case err != nil:
		return nil, err
	case r.Status == "cancel":
		return nil, purchase.Refusal("The purchase was cancelled or refunded.")
	case r.Status == "fail" && r.ErrorCode != "1" && r.ErrorCode != "1000": // not internal errors
		return nil, purchase.Refusal("Code: %.10s. The purchase is unknown.", r.ErrorCode)
	case r.Status != "success":
		return nil, s.outage("error code %.10q", r.ErrorCode)
	}
	at, err := time.Parse(time.DateTime, r.PurchaseDate)
	if err != nil {
		return nil, s.malformed()
	}
	p := purchase.Purchase{Store: purchase.Samsung, Transaction: id, Product: r.ItemID,
		Purchased: at.UnixMicro(), Environment: environment(r.Mode == "TEST"), Response: text}
	return []purchase.Purchase{p},
		checkApp(r.PackageName, s.SamsungPackages, "iap_samsung_packages")
}
