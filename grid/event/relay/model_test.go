package relay_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/event/relay"
	"github.com/thronggrid/throng/grid/purchase"
)

// TestModel states the invariant. Whatever fails meanwhile, each receiver ends up with one event for each change that
// has taken effect, and with no other. An event never changes when it is repeated, and nothing stays in the queues.
func TestModel(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, both)
				m := &model{world: w, random: rand.New(rand.NewPCG(seed, 0))}
				for range 150 {
					m.act()
					w.pass(time.Duration(m.random.IntN(3000)) * time.Millisecond)
				}
				w.fault.Store(healthy)
				for _, r := range w.receivers {
					r.set(nil)
				}
				w.pass(5 * time.Minute)
				w.wantDelivered(m.changes...)
				w.wantQueued(0)
			})
		})
	}
}

type model struct {
	*world
	random  *rand.Rand
	changes []string // those that have taken effect
	bought  []purchase.Purchase
}

func (m *model) act() {
	switch n := m.random.IntN(20); {
	case n < 4:
		m.deleteSomebody()
	case n < 7:
		name := fmt.Sprint("order-", m.random.Uint32())
		m.record(purchase.Purchase{Transaction: name, Subscription: n == 6, Expires: int64(n / 6)})
	case n < 10 && len(m.bought) > 0:
		p := m.bought[m.random.IntN(len(m.bought))]
		if p.Subscription {
			p.Expires += 1e6
		} else {
			p.Refunded = 5 // the second time, this changes nothing
		}
		m.record(p)
	case n < 12:
		m.replace(m.random.IntN(len(m.nodes)))
	case n < 13:
		m.leader.Store(m.random.Int32N(int32(len(m.nodes) + 1))) // or a node without receivers
	case n < 14:
		slottest.Must(m.T, m.shards.Freeze()()) // as in a restart or a reshard
	case n < 17:
		m.fault.Store(m.random.Int32N(faults))
	default:
		poison := m.random.IntN(5)
		behaviours := []behaviour{nil, unavailable, losesReplies, rejects(func(string) bool { return true }),
			rejects(func(change string) bool { return len(change)%5 == poison })}
		m.receivers[m.random.IntN(len(m.receivers))].set(behaviours[m.random.IntN(len(behaviours))])
	}
}

func (m *model) deleteSomebody() {
	m.changes = append(m.changes, m.delete(fmt.Sprint("player", m.random.Uint32())))
}

// record judges by the stored row whether a write has taken effect, because its reply may be lost.
func (m *model) record(p purchase.Purchase) {
	before := m.stored(p)
	_ = m.save(p)
	after := m.stored(p)
	if after == before {
		return
	}
	m.changes = append(m.changes, after)
	m.bought = slices.DeleteFunc(m.bought, func(old purchase.Purchase) bool { return old.Transaction == p.Transaction })
	m.bought = append(m.bought, p)
}

func TestNothingIsKeptWithoutReceivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		w.delete("ada")
		w.buy("order")
		w.wantQueued(0)
	})
}

func TestUnwantedTypesAreNotKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, both, "purchase.*")
		w.delete("ada")
		bought := w.buy("order")
		w.pass(time.Second)
		w.wantDelivered(bought)
		w.wantQueued(0)
	})
}

// The previous release would never deliver a kept event, and its replicas have no queue.
func TestNothingIsKeptBeforeTheUpgradeIsFinalised(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, both)
		w.shards.SetLevel(event.KeptLevel - 1)
		w.delete("ada")
		w.buy("order")
		w.shards.SetLevel(event.KeptLevel)
		w.wantQueued(0)
		slottest.Equal(t, w.buffered.Load(), 1) // these slots emit no events
	})
}

func TestEachDeletionOfARestoredAccountHasItsEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, both)
		user := slottest.SignUp(t, w.calls, "ada").User
		login := account.Identity{Provider: account.Email, ID: "ada@example.com"}
		slottest.Must(t, w.accounts.Delete(t.Context(), user))
		slottest.Must(t, w.accounts.Restore(t.Context(), user, "lady", login, account.Sanctions{}, ""))
		slottest.Must(t, w.accounts.Delete(t.Context(), user))
		w.pass(time.Second)
		w.wantDelivered(deleted(user), deleted(user))
	})
}

func TestABacklogOfManyPagesArrivesOnceAndInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, event.Webhook)
		hook := w.receivers[0]
		hook.set(unavailable)
		var want []string
		for i := range 2*relay.PageMax + 1 {
			want = append(want, w.buy(fmt.Sprint("order-", i)))
		}
		w.pass(5 * time.Minute)
		count, age := w.nodes[0].relays[1].Waiting()
		if count != relay.PageMax || age.Round(time.Second) != 5*time.Minute {
			t.Errorf("%d events have waited for %v", count, age)
		}
		w.stop(1) // it might take over
		hook.set(nil)
		w.pass(time.Minute)
		if !slices.Equal(hook.order(), want) {
			t.Errorf("got %d events, or in another order", len(hook.order()))
		}
		if count, age := w.nodes[0].relays[1].Waiting(); count != 0 || age != 0 {
			t.Errorf("after the delivery, %d events have waited for %v", count, age)
		}
	})
}

func TestRejectedEventsWaitWithoutDelayingOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, event.Webhook)
		hook := w.receivers[0]
		hook.set(unavailable)
		bad, good := map[string]bool{}, []string{}
		for i := range 50 {
			bad[w.buy(fmt.Sprint("bad-", i))] = true
			good = append(good, w.buy(fmt.Sprint("good-", i)))
		}
		hook.set(rejects(func(change string) bool { return bad[change] }))
		w.pass(10 * time.Minute)
		w.wantDelivered(good...)

		good = append(good, w.buy("new"))
		w.pass(time.Second)
		w.wantDelivered(good...)

		before := hook.requests.Load()
		w.pass(10 * time.Minute)
		if sent := hook.requests.Load() - before; sent > 200 {
			t.Errorf("%d retries in ten minutes", sent)
		}
		hook.set(nil)
		w.pass(time.Minute)
		w.wantDelivered(slices.AppendSeq(good, maps.Keys(bad))...)
		w.wantQueued(0)
	})
}

func TestAFullDiskDoesNotRepeatEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, event.Webhook)
		w.stop(1)
		w.receivers[0].set(unavailable)
		bought := w.buy("order")
		w.fault.Store(writesFail)
		w.receivers[0].set(nil)
		w.pass(10 * time.Minute)
		if got := w.receivers[0].order(); !slices.Equal(got, []string{bought}) {
			t.Errorf("got %d events", len(got))
		}
		w.fault.Store(healthy)
		w.pass(time.Minute)
		w.wantQueued(0)
	})
}

func TestAStoppingRelaySendsWhatIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, both)
		w.pass(time.Millisecond)
		changes := []string{w.delete("ada"), w.buy("order")}
		w.stop(0)
		w.wantDelivered(changes...)
	})
}

func TestDiscardLeavesNewerEventsAndOtherReceivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, both)
		w.stop(0)
		w.stop(1)
		w.delete("ada")
		w.buy("old")
		w.pass(time.Hour)
		limit := time.Now().Add(-time.Minute).UnixMicro()
		w.delete("bob")
		w.buy("new")
		for _, queue := range w.queues {
			count, err := relay.Discard(t.Context(), queue, event.File, limit)
			if count != 1 || err != nil {
				t.Errorf("%T: discarded %d events: %v", queue, count, err)
			}
		}
		w.wantQueued(6)
	})
}

// An import from Nakama deletes the accounts that were deleted there since its last run.
func TestAnImportReportsItsDeletions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, both)
		services := &grid.Services{Calls: w.calls, Events: w.accounts.Events}
		user := grid.ID{7}
		var item bulk.Item
		account.Account{User: user, Username: "ada"}.ImportItems(1, 0, func(set *bulk.Set, key, value []byte) {
			if set == account.ImportedAccounts {
				item = bulk.Item{Key: key, Value: value}
			}
		})
		for _, value := range [][]byte{item.Value, item.Value, nil, nil} {
			items := []bulk.Item{{Key: item.Key, Value: value}}
			slottest.Must(t, account.ImportedAccounts.Write(t.Context(), services, items))
		}
		w.pass(time.Second)
		w.wantDelivered(deleted(user))
	})
}
