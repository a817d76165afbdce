package cluster_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/netio/purchase/storetest"
)

// applePayment is one period of a subscription. Times are Unix seconds.
type applePayment struct {
	id, product                string
	start, end, grace, revoked int64
	everRefunded               bool
}

// appleEvent is a notification, with the payment as it was then.
type appleEvent struct {
	kind    string
	at      int64
	payment applePayment
}

// appleModel makes up a whole history in advance, and moves it so that it has just ended.
type appleModel struct {
	*storetest.Chain
	id, account string
	payments    []*applePayment
	events      []appleEvent
	happened    int
	offset      int64
}

func newAppleModel(mock *storetest.Server, random *rand.Rand, id, account string) storeModel {
	const day = 86400
	m, now := &appleModel{Chain: mock.Chain, id: id, account: account}, int64(0)
	var p *applePayment
	tell := func(kind string, about *applePayment) { m.events = append(m.events, appleEvent{kind, now, *about}) }
	pay := func(kind string) {
		p = &applePayment{id: fmt.Sprint(id, "-", len(m.payments)), product: fmt.Sprint("plan", random.IntN(3)),
			start: now, end: now + (10+random.Int64N(15))*day}
		m.payments = append(m.payments, p)
		tell(kind, p)
	}
	for pay("SUBSCRIBED INITIAL_BUY"); len(m.events) < subscriptionSteps; {
		now += 60
		switch choice, old := random.IntN(10), m.payments[random.IntN(len(m.payments))]; {
		case choice <= 1 && old.revoked == 0:
			old.revoked, old.everRefunded = now, true
			tell("REFUND", old)
		case choice <= 2 && old.revoked != 0:
			old.revoked = 0
			tell("REFUND_REVERSED", old)
		case p.revoked != 0 || now > max(p.end, p.grace):
			pay("SUBSCRIBED RESUBSCRIBE")
		case p.grace != 0 && choice < 6:
			pay("DID_RENEW BILLING_RECOVERY")
		case p.grace != 0:
			now = p.grace
			tell("GRACE_PERIOD_EXPIRED", p)
		case choice <= 4:
			now = p.end
			pay("DID_RENEW")
		case choice == 5:
			pay("DID_CHANGE_RENEWAL_PREF UPGRADE")
		case choice == 6:
			tell([]string{"DID_CHANGE_RENEWAL_PREF DOWNGRADE", "OFFER_REDEEMED",
				"DID_CHANGE_RENEWAL_STATUS AUTO_RENEW_DISABLED"}[random.IntN(3)], p)
		case choice == 7:
			p.end += day
			tell("RENEWAL_EXTENDED", p)
		case choice == 8:
			now, p.grace = p.end, p.end+3*day
			tell("DID_FAIL_TO_RENEW GRACE_PERIOD", p)
		default:
			now = p.end
			tell([]string{"EXPIRED VOLUNTARY", "DID_FAIL_TO_RENEW"}[random.IntN(2)], p)
		}
	}
	m.offset = time.Now().Unix() - 60 - now
	return m
}

func (m *appleModel) String() string { return fmt.Sprintln(m.offset, m.events) }

func (m *appleModel) millis(t int64) int64 { return (m.offset + t) * 1000 }

func (m *appleModel) transaction(e appleEvent) string {
	p := e.payment
	fields := storetest.Object{"originalTransactionId": m.id, "productId": p.product, "appAccountToken": m.account,
		"purchaseDate": m.millis(p.start), "expiresDate": m.millis(p.end), "signedDate": m.millis(e.at)}
	if p.revoked != 0 {
		fields["revocationDate"] = m.millis(p.revoked)
	}
	return m.Transaction(p.id, fields)
}

func (m *appleModel) step() []string {
	e := m.events[m.happened]
	m.happened++
	data := storetest.Object{"bundleId": storetest.App, "signedTransactionInfo": m.transaction(e)}
	if e.payment.grace != 0 {
		data["signedRenewalInfo"] = m.Sign(storetest.Object{"gracePeriodExpiresDate": m.millis(e.payment.grace)})
	}
	kind, subtype, _ := strings.Cut(e.kind, " ")
	return []string{storetest.JSON(storetest.Object{"signedPayload": m.Sign(storetest.Object{"notificationType": kind,
		"subtype": subtype, "notificationUUID": fmt.Sprint(m.id, " ", m.happened), "signedDate": m.millis(e.at),
		"data": data})})}
}

// receipt returns the latest transaction, as the player's device saw it when it was bought.
func (m *appleModel) receipt() string {
	latest := m.events[0]
	for _, e := range m.events[:m.happened] {
		if e.payment.start > latest.payment.start {
			latest = e
		}
	}
	return m.transaction(latest)
}

func (m *appleModel) entitlements() map[string]int64 {
	p := m.payments[len(m.payments)-1]
	if end := m.offset + max(p.end, p.grace); p.revoked == 0 && end > time.Now().Unix() {
		return map[string]int64{p.product: end}
	}
	return nil
}

func (m *appleModel) audit(history []storeNews) string {
	paid, refunded := map[string]int{}, map[string]int{}
	for _, n := range history {
		var payload struct {
			TransactionInfo struct{ TransactionID string }
		}
		_ = json.Unmarshal([]byte(n.Payload), &payload) // validations have none
		switch id := payload.TransactionInfo.TransactionID; n.Type {
		case "SUBSCRIBED", "RENEWED":
			paid[id]++
		case "REFUNDED":
			refunded[id]++
		case "REFUND_REVERSED":
			refunded[id]--
		}
	}
	for _, p := range m.payments {
		if paid[p.id] > 1 || paid[p.id] == 0 && !p.everRefunded || refunded[p.id] != int(min(p.revoked, 1)) {
			return fmt.Sprintf("Payment %s was granted %d times and refunded %d times.",
				p.id, paid[p.id], refunded[p.id])
		}
	}
	return ""
}

// newVoidedList returns a function that adds an order to Google's list of voided purchases.
func newVoidedList(mock *storetest.Server) func(storetest.Object) {
	var mu sync.Mutex
	var all []storetest.Object
	return func(order storetest.Object) {
		mu.Lock()
		defer mu.Unlock()
		all = append(all, order)
		mock.Set(storetest.Google+"voidedpurchases", storetest.JSON(storetest.Object{"voidedPurchases": all}))
	}
}

type googleItem struct {
	product, order string
	renewals       int
	end            int64 // Unix seconds
}

func (i *googleItem) latestOrder() string {
	if i.renewals == 0 {
		return i.order
	}
	return fmt.Sprint(i.order, "..", i.renewals-1)
}

// googleModel changes what Google's API returns at each step. Time does not pass, so an expiry jumps into the past.
type googleModel struct {
	mock        *storetest.Server
	void        func(storetest.Object)
	random      *rand.Rand
	id, account string
	now         int64

	tokens        int
	state, next   string // next is the plan after a deferred change
	items         []*googleItem
	paid, refunds int
	log           []string
}

func newGoogleModel(
	mock *storetest.Server, void func(storetest.Object), random *rand.Rand, id, account string,
) storeModel {
	return &googleModel{mock: mock, void: void, random: random, id: id, account: account, now: time.Now().Unix()}
}

func (m *googleModel) String() string { return fmt.Sprintln(m.id, m.log) }

func (m *googleModel) token(n int) string { return fmt.Sprint("t", m.id, "-", n) }

func (m *googleModel) receipt() string { return storetest.GoogleReceipt(m.token(m.tokens)) }

// publish sets the current token's state.
func (m *googleModel) publish(state string) {
	var items []storetest.Object
	for i, item := range m.items {
		end := item.end
		if state == "EXPIRED" || state == "ON_HOLD" || state == "PAUSED" {
			end = m.now - 100 + int64(len(m.log))
		}
		items = append(items, storetest.Object{"productId": item.product, "expiryTime": time.Unix(end, 0),
			"latestSuccessfulOrderId": item.latestOrder()})
		if i == 0 && m.next != "" {
			items[0]["deferredItemReplacement"] = storetest.Object{"productId": m.next}
			items = append(items, storetest.Object{"productId": m.next})
		}
	}
	x := storetest.Object{"subscriptionState": "SUBSCRIPTION_STATE_" + state, "lineItems": items,
		"startTime": time.Unix(m.now-1000+int64(m.tokens), 0), "acknowledgementState": "ACKNOWLEDGEMENT_STATE_PENDING",
		"externalAccountIdentifiers": storetest.Object{"obfuscatedExternalAccountId": m.account}}
	if m.tokens > 1 {
		x["linkedPurchaseToken"] = m.token(m.tokens - 1)
	}
	m.state = state
	m.mock.Set(storetest.Google+"subscriptionsv2/tokens/"+m.token(m.tokens), x)
	for _, item := range m.items {
		m.mock.Set(m.acknowledgement(item.product), 204)
	}
}

func (m *googleModel) acknowledgement(product string) string {
	return storetest.Google + "subscriptions/" + product + "/tokens/" + m.token(m.tokens) + ":acknowledge"
}

func (m *googleModel) notify(state string, kind int) string {
	m.publish(state)
	m.log = append(m.log, fmt.Sprint(m.tokens, ":", kind))
	return storetest.GoogleNotification("subscriptionNotification",
		storetest.Object{"purchaseToken": m.token(m.tokens), "notificationType": kind})
}

func (m *googleModel) refund(order string) string {
	claim := storetest.Object{"purchaseToken": m.token(m.tokens), "orderId": order, "productType": 1, "refundType": 1}
	m.void(claim)
	m.refunds++
	return storetest.GoogleNotification("voidedPurchaseNotification", claim)
}

func (m *googleModel) extend(days int64) {
	for _, item := range m.items {
		item.end += days * 86400
	}
}

// buy replaces the token with one for the given products.
func (m *googleModel) buy(next string, products ...string) (notifications []string) {
	if m.tokens > 0 {
		notifications = append(notifications, m.notify("EXPIRED", 13))
	}
	m.tokens, m.next, m.items = m.tokens+1, next, nil
	for _, product := range products {
		m.items = append(m.items, &googleItem{product: product, order: fmt.Sprint("GPA.", m.token(m.tokens), product),
			end: m.now + 86400*(1+m.random.Int64N(30))})
		m.paid++
	}
	return append(notifications, m.notify("ACTIVE", 4))
}

func (m *googleModel) renew(kind int) []string {
	if m.next != "" {
		m.items[0].product, m.next = m.next, ""
	}
	for _, item := range m.items {
		item.renewals++
		m.paid++
	}
	m.extend(30)
	return []string{m.notify("ACTIVE", kind)}
}

func (m *googleModel) step() []string {
	plan := fmt.Sprint("plan", m.random.IntN(3))
	switch choice := m.random.IntN(20); {
	case m.state == "EXPIRED":
		return nil
	case m.state == "ON_HOLD" || m.state == "PAUSED":
		return m.renew(1)
	case m.state == "IN_GRACE_PERIOD" && choice < 10:
		return []string{m.notify("ON_HOLD", 5)}
	case m.state == "CANCELED" && choice < 7:
		return []string{m.notify("EXPIRED", 13)}
	case m.state == "CANCELED":
		return []string{m.notify("ACTIVE", 7)}
	case m.tokens == 0 || choice < 2:
		return m.buy("", plan)
	case choice < 4:
		return m.buy("", plan, "extra")
	case choice < 6 && plan != m.items[0].product:
		return m.buy(plan, m.items[0].product)
	case choice < 8:
		m.extend(3)
		return []string{m.notify("IN_GRACE_PERIOD", 6)}
	case choice < 10:
		return []string{m.notify("CANCELED", 3)}
	case choice == 10:
		m.extend(7)
		return []string{m.notify("ACTIVE", 9)}
	case choice == 11:
		return []string{m.notify("PAUSED", 10)}
	case choice == 12:
		notifications := []string{m.notify("EXPIRED", 12)}
		for _, item := range m.items {
			notifications = append(notifications, m.refund(item.latestOrder()))
		}
		return notifications
	case choice == 13: // a chargeback for the period that has just ended
		order := m.items[0].latestOrder()
		return append(m.renew(2), m.refund(order))
	}
	return m.renew(2)
}

func (m *googleModel) entitlements() map[string]int64 {
	all := map[string]int64{}
	for _, item := range m.items {
		if slices.Contains([]string{"ACTIVE", "CANCELED", "IN_GRACE_PERIOD"}, m.state) {
			all[item.product] = item.end
		}
	}
	return all
}

// audit allows fewer grants than payments, because Google's API shows only a token's latest order.
func (m *googleModel) audit(history []storeNews) string {
	count, acknowledged := map[string]int{}, 0
	for _, n := range history {
		count[n.Type]++
	}
	for _, product := range []string{"plan0", "plan1", "plan2", "extra"} {
		acknowledged += m.mock.Requests(m.acknowledgement(product))
	}
	if count["SUBSCRIBED"]+count["RENEWED"] > m.paid || count["REFUNDED"] != m.refunds ||
		acknowledged == 0 && len(m.entitlements()) > 0 {
		return fmt.Sprintf("%d payments, %d refunds and %d acknowledgements gave %v.",
			m.paid, m.refunds, acknowledged, count)
	}
	return ""
}
