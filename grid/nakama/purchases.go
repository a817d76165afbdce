package nakama

import (
	"time"

	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/purchase"
)

var purchaseMethods = []Method{
	{Name: "ValidatePurchaseApple", Route: "POST /v2/iap/purchase/apple", Body: "*",
		Handler: Handle(validatePurchaseApple)},
	{Name: "ValidatePurchaseGoogle", Route: "POST /v2/iap/purchase/google", Body: "*",
		Handler: Handle(validatePurchaseGoogle)},
	{Name: "ValidatePurchaseHuawei", Route: "POST /v2/iap/purchase/huawei", Body: "*",
		Handler: Handle(validatePurchaseHuawei)},
	{Name: "ValidatePurchaseFacebookInstant", Route: "POST /v2/iap/purchase/facebookinstant",
		Body: "*", Handler: Handle(validatePurchaseFacebook)},
	{Name: "ValidatePurchaseSamsung", Route: "POST /v2/iap/purchase/samsung", Body: "*",
		Handler: Handle(validatePurchaseSamsung)},
}

// ValidatedPurchase is a one-time purchase that its store has confirmed.
type ValidatedPurchase struct {
	UserID           string    `json:"user_id,omitempty" pb:"1"`
	ProductID        string    `json:"product_id,omitempty" pb:"2"`
	TransactionID    string    `json:"transaction_id" pb:"3"`
	Store            int       `json:"store,omitempty" pb:"4"`
	PurchaseTime     time.Time `json:"purchase_time" pb:"5"`
	CreateTime       time.Time `json:"create_time,omitzero" pb:"6"`
	UpdateTime       time.Time `json:"update_time,omitzero" pb:"7"`
	RefundTime       time.Time `json:"refund_time,omitzero" pb:"8"`
	ProviderResponse string    `json:"provider_response,omitempty" pb:"9"`
	Environment      int       `json:"environment,omitempty" pb:"10"`
	SeenBefore       bool      `json:"seen_before,omitempty" pb:"11"`
	Provider         string    `json:"provider,omitempty" pb:"12"`
}

// NewValidatedPurchase converts a one-time purchase.
func NewValidatedPurchase(p *purchase.Purchase) ValidatedPurchase {
	return ValidatedPurchase{alias.IDText(p.User), p.Product, p.Transaction, p.StoreNumber(),
		exactTime(p.Purchased), timeIfSet(p.Created), timeIfSet(p.Updated), timeIfSet(p.Refunded),
		p.Response, int(p.Environment), p.SeenBefore, p.Provider}
}

// timeIfSet converts Unix microseconds without rounding. It returns the zero time for 0.
func timeIfSet(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return exactTime(micros)
}

type purchasesReply struct {
	Purchases []ValidatedPurchase `json:"validated_purchases,omitempty" pb:"1"`
}

func (c *Call) purchases() purchase.Client {
	return purchase.Client{Calls: c.Calls, Stores: c.Stores}
}

func validatePurchase(c *Call, r purchase.Receipt, persist *bool) (purchasesReply, error) {
	r.User = c.Caller.User
	all, err := c.purchases().Validate(c.Context(), &r, valueOr(persist, true))
	return purchasesReply{convertAll(all, NewValidatedPurchase)}, err
}

type receiptRequest struct {
	Receipt string `json:"receipt" pb:"1" text:"credential"`
	Persist *bool  `json:"persist" pb:"2,value"`
}

func validatePurchaseApple(c *Call, q *receiptRequest) (purchasesReply, error) {
	return validatePurchase(c, purchase.Receipt{Store: purchase.Apple, Data: q.Receipt}, q.Persist)
}

type googlePurchaseRequest struct {
	Data    string `json:"purchase" pb:"1" text:"credential"`
	Persist *bool  `json:"persist" pb:"2,value"`
}

func validatePurchaseGoogle(c *Call, q *googlePurchaseRequest) (purchasesReply, error) {
	return validatePurchase(c, purchase.Receipt{Store: purchase.Google, Data: q.Data}, q.Persist)
}

type huaweiPurchaseRequest struct {
	Data      string `json:"purchase" pb:"1" text:"credential"`
	Signature string `json:"signature" pb:"2" text:"credential"`
	Persist   *bool  `json:"persist" pb:"3,value"`
}

func validatePurchaseHuawei(c *Call, q *huaweiPurchaseRequest) (purchasesReply, error) {
	r := purchase.Receipt{Store: purchase.Huawei, Data: q.Data, Signature: q.Signature}
	return validatePurchase(c, r, q.Persist)
}

type facebookPurchaseRequest struct {
	Data    string `json:"signed_request" pb:"1" text:"credential"`
	Persist *bool  `json:"persist" pb:"2,value"`
}

func validatePurchaseFacebook(c *Call, q *facebookPurchaseRequest) (purchasesReply, error) {
	r := purchase.Receipt{Store: purchase.FacebookInstant, Data: q.Data}
	return validatePurchase(c, r, q.Persist)
}

type samsungPurchaseRequest struct {
	ID      string `json:"purchase_id" pb:"1" text:"credential"`
	Persist *bool  `json:"persist" pb:"2,value"`
}

func validatePurchaseSamsung(c *Call, q *samsungPurchaseRequest) (purchasesReply, error) {
	return validatePurchase(c, purchase.Receipt{Store: purchase.Samsung, Data: q.ID}, q.Persist)
}
