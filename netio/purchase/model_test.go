package purchase

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
)

// The IDs collide if their parts are joined naively. The metadata imitates the server's own fields.
var (
	modelOrders   = []string{"7", "7#a", "7 REFUNDED 0", "71", strings.Repeat("7", purchase.IDBytesMax)}
	modelProducts = []string{"a", "a#a", "test a", "\x1f10", strings.Repeat("a", purchase.IDBytesMax)}
	modelMetadata = []string{"{}", `{"refunded_alone":true,"variant":"1","code":10}`, `{"reason":"import"}`, "\x1f"}
)

type modelOrder struct {
	code int
	test bool
	id   string
}

type modelItem struct {
	modelOrder
	product string
}

// model applies random events to a world, and to maps that are keyed by a purchase's full identity.
type model struct {
	*world
	random  *rand.Rand
	shops   []*shop
	history []string

	known     map[modelOrder]bool    // any event was recorded
	cancelled map[modelOrder]bool    // a refund named no product
	owners    map[modelItem]grid.ID  // the recorded items; zero once the buyer is deleted
	buyers    map[modelOrder]grid.ID // the owner of the first granted item
	ungranted map[modelItem]bool     // recorded by a validation, and not by a grant
	refunded  map[modelItem]bool
	payments  map[grid.ID]modelItem // by the ID that callbacks receive
}

func pick[T any](m *model, all []T) T { return all[m.random.IntN(len(all))] }

// TestModel checks that each purchase is granted and refunded once, and never in place of another. Each run begins
// with rows that release 0.6.0 has stored.
func TestModel(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newWorld(t)
			m := &model{world: w, random: rand.New(rand.NewPCG(seed, 0)),
				shops: []*shop{w.openShop(10), w.openShop(110)},
				known: map[modelOrder]bool{}, cancelled: map[modelOrder]bool{}, owners: map[modelItem]grid.ID{},
				refunded: map[modelItem]bool{}, payments: map[grid.ID]modelItem{}, buyers: map[modelOrder]grid.ID{},
				ungranted: map[modelItem]bool{}}
			for range seed {
				m.storeOld(m.pickEvent())
			}
			for range 150 {
				m.step()
			}
		})
	}
}

func (m *model) pickEvent() (*shop, modelOrder, grid.ID, purchase.Purchase) {
	s := pick(m, m.shops)
	report := purchase.Purchase{Transaction: pick(m, modelOrders), Product: pick(m, modelProducts),
		Environment: purchase.Environment(m.random.IntN(3)), Response: pick(m, modelMetadata)}
	order := modelOrder{s.Code, report.Environment == purchase.Sandbox, report.Transaction}
	return s, order, pick(m, []grid.ID{ann, bob}), report
}

func (m *model) step() {
	s, order, user, report := m.pickEvent()
	switch n := m.random.IntN(40); {
	case n == 0:
		m.deleteUser(user)
	case n < 30:
		m.buy(s, order, user, report)
	default:
		m.refund(s, order, report)
	}
}

func (m *model) note(event string, order modelOrder, products ...string) {
	m.history = append(m.history,
		fmt.Sprintf("%s: shop %d, test %t, order %.12q, %.8q", event, order.code, order.test, order.id, products))
}

func (m *model) expect(what string, got, want []string) {
	m.Helper()
	if !slices.Equal(got, want) {
		m.Fatalf("%s %.8q, want %.8q, after\n%s", what, got, want, strings.Join(m.history, "\n"))
	}
}

func (m *model) grantable(item modelItem) bool {
	_, granted := m.owners[item]
	return !granted && !m.refunded[item] && !m.cancelled[item.modelOrder]
}

func (m *model) buy(s *shop, order modelOrder, user grid.ID, report purchase.Purchase) {
	var reports []purchase.Purchase
	var products []string
	for range 1 + m.random.IntN(3) {
		report.Product = pick(m, modelProducts)
		reports = append(reports, report)
		products = append(products, report.Product)
	}
	m.note("buy", order, products...)
	validate := s.sell
	grants := pick(m, []bool{false, true})
	if grants {
		validate = s.grant
	}
	first := s.oldRow(order.id)
	got, err := validate(user, reports)
	m.want(err, "<nil>")
	var want []string
	for _, product := range products {
		buyer, sold := m.buyers[order]
		mayJoin := !sold || buyer == user
		mayBeReplay := order.test && first != nil && first.Environment == purchase.Unknown && first.Response != "" &&
			first.Product == product
		item := modelItem{order, product}
		owed := item
		if mayBeReplay && m.grantable(item) {
			owed.test = false
		}
		if grants && m.ungranted[owed] && m.owners[owed] == user && !m.refunded[owed] {
			want = append(want, product)
			m.ungranted[owed] = false
		} else if m.grantable(item) && mayJoin && !mayBeReplay {
			want = append(want, product)
			m.ungranted[item] = !grants
			m.owners[item] = user
			m.buyers[order] = user
			m.known[order] = true
		}
	}
	m.expect("granted", got, want)
}

func (m *model) refund(s *shop, order modelOrder, report purchase.Purchase) {
	test := order
	test.test = true
	switch {
	case report.Environment != purchase.Unknown || m.known[order]:
	case m.known[test]:
		order = test
	default: // such a refund can be about either order; see TestRefundWithoutEnvironment
		report.Environment = purchase.Production
	}
	products := []string{report.Product}
	if m.random.IntN(4) == 0 {
		report.Product = ""
		products = modelProducts
	}
	m.note("refund", order, report.Product)
	m.want(s.notify(purchase.Refunded, []purchase.Purchase{report}), "200")
	var want []string
	for _, product := range products {
		item := modelItem{order, product}
		if m.owners[item] != (grid.ID{}) && !m.refunded[item] {
			want = append(want, product)
		}
		m.refunded[item] = true
	}
	m.known[order] = true
	m.cancelled[order] = m.cancelled[order] || report.Product == ""
	slices.Sort(want)
	m.expect("refunded", m.refundedProducts(order), want)
}

// refundedProducts checks that the latest callbacks are about an order, and returns their sorted products.
func (m *model) refundedProducts(order modelOrder) (all []string) {
	for _, n := range m.callbacks() {
		p := n.Purchase
		item := modelItem{modelOrder{p.Code, p.Environment == purchase.Sandbox, p.Transaction}, p.Product}
		if item.modelOrder != order || p.User != m.owners[item] {
			m.expect("refunded another order's", []string{p.Product}, nil)
		}
		for _, id := range []grid.ID{n.Key(), n.PaymentKey()} {
			if other, used := m.payments[id]; used {
				m.expect("a callback has the ID of", []string{other.product}, nil)
			}
			m.payments[id] = item
		}
		all = append(all, p.Product)
	}
	slices.Sort(all)
	return all
}

// storeOld grants an order's first product if the order has no row, and otherwise refunds the whole order.
func (m *model) storeOld(s *shop, order modelOrder, user grid.ID, report purchase.Purchase) {
	stored := s.oldRow(order.id)
	if stored != nil {
		order.test = stored.Environment == purchase.Sandbox
		m.note("old refund", order)
		s.putOldRefund(*stored)
		m.refunded[modelItem{order, stored.Product}] = true
		m.cancelled[order] = true
		return
	}
	m.note("old grant", order, report.Product)
	item := modelItem{order, report.Product}
	report.User = user
	s.putOldRow(report)
	m.buyers[order] = user
	m.owners[item] = user
	m.known[order] = true
}

func (m *model) deleteUser(user grid.ID) {
	m.history = append(m.history, fmt.Sprint("delete user ", user[0]))
	m.want(purchase.Feature.DeleteUser(m.Context(), m.backlog.Services.Records, user), "<nil>")
	for item, owner := range m.owners {
		if owner == user {
			m.owners[item] = grid.ID{}
			m.buyers[item.modelOrder] = grid.ID{}
		}
	}
}
