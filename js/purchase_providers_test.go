package js_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
)

func TestPurchaseProvidersResults(t *testing.T) {
	w, _ := bothLanguages(t, `
		nk.register_purchase_provider({name = "lua", code = 100, validate_purchase = function(context, q)
			if q.fail then error({"declined", 9}) end
			if q.again then nk.purchase_validate("lua", context.user_id, q) end
			return q.result
		end})`, `
		init.registerPurchaseProvider({name: "js", code: 200, validatePurchase(ctx, logger, nk, q) {
			if (q.fail) throw {message: "declined", code: 9};
			if (q.again) nk.purchaseValidate("js", ctx.userId, q);
			return q.result;
		}});`)
	type object = map[string]any
	one := func(id any, name string, value any) object {
		p := object{"transaction_id": id, "transactionId": id, "product_id": "gems", "productId": "gems"}
		for spelling := range strings.FieldsSeq(name) {
			p[spelling] = value
		}
		return object{"result": []any{p}}
	}
	for i, c := range []struct {
		payload object
		want    string
	}{
		{one("a", "environment", "SANDBOX"), "a gems sandbox"},
		{object{"fail": true}, "FAILED_PRECONDITION: declined"},
		{object{"again": true}, "can call each other"},
		{nil, "found no purchase"},
		{object{"result": []any{}}, "found no purchase"},
		{object{"result": object{"a": 1}}, "a list of objects"},
		{object{"result": []any{1}}, "a list of objects"},
		{one("", "", nil), "a transaction ID must be"},
		{one(strings.Repeat("x", purchase.IDBytesMax+1), "", nil), "a transaction ID must be"},
		{one(1e18, "", nil), "must be a string"},
		{one("a", "product_id productId", ""), "needs a product ID"},
		{one("a", "purchase_time purchaseTime", 2e12), "Unix seconds"},
		{one("a", "environment", "test"), "SANDBOX or PRODUCTION"},
		{one("a", "raw_response rawResponse", strings.Repeat("x", purchase.ResponseBytesMax+1)), "response must be"},
	} {
		for _, name := range []string{"lua", "js"} {
			all, err := w.Runtime.PurchaseProviders().Verify(t.Context(),
				&purchase.Receipt{Provider: name, User: grid.ID{1}, Payload: c.payload})
			got := fmt.Sprint(err)
			if err == nil {
				got = fmt.Sprintln(all[0].Transaction, all[0].Product, all[0].Environment)
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("case %d in %s: got %.300s, want %s", i, name, got, c.want)
			}
		}
	}
}

func TestPurchaseProviderReadsMessage(t *testing.T) {
	w, _ := bothLanguages(t, "", `
		init.registerPurchaseProvider({name: "js", code: 200, notificationEndpointId: "id", validatePurchase: same,
			handleNotification: (ctx, logger, nk, body, headers, query) => [{type: query.event_type[0],
				subscription: {originalTransactionId: body, productId: headers["X-Plan"][0], expiryTime: 7}}]});`)
	all, err := w.Runtime.PurchaseProviders()[0].Read(t.Context(), &purchase.Message{Body: []byte("s"),
		Header: map[string][]string{"X-Plan": {"club"}}, Query: map[string][]string{"event_type": {"RENEWED"}}})
	if err != nil {
		t.Fatal(err)
	}
	p := all[0].Purchase
	if got := fmt.Sprintln(all[0].Type, p.Transaction, p.Product, p.Expires); got != "RENEWED s club 7000000\n" {
		t.Error(got)
	}
}
