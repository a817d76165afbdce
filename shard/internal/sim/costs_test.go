package sim

import (
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/session"
)

// cost is the work of one operation in an otherwise idle cluster.
type cost struct {
	entries, fsyncs, messages int // in the whole cluster, with what follows the reply at once (for entries, in 4 s)
	hops, syncs, trips        int // one after the other before the reply: messages, fsyncs and database round trips
}

// costCase is an operation of a player. Its steps, and those that precede it, are keys of visitSteps.
type costCase struct {
	name, given, steps string
	cost
}

const wholeJoin = "login connect follow enter"

var costCases = []costCase{
	{"sign up", "", "login", cost{1, 3, 6, 4, 1, 0}},
	{"log in", "login", "login", cost{0, 0, 2, 2, 0, 0}},
	{"an empty function over REST", "login", "function", cost{}},
	{"the same, first on this node", "elsewhere", "function", cost{0, 0, 2, 2, 0, 0}},
	{"the same, second on this node", "elsewhere function", "function", cost{}},
	{"read an object", "login save", "read", cost{trips: 1}},
	{"write an object", "login", "save", cost{trips: 2}},
	{"get the account", "login", "account", cost{0, 0, 2, 2, 0, 1}},
	{"write a score", "login", "score", cost{1, 3, 6, 4, 1, 0}},
	{"add a friend", "login", "befriend", cost{0, 0, 3, 2, 0, 2}},
	{"list friends", "login befriend", "friends", cost{trips: 1}},
	{"log out", "login", "logout", cost{1, 3, 10, 6, 1, 0}},
	{"connect a socket", "login", "connect", cost{1, 3, 9, 4, 1, 0}},
	{"follow 20 friends", "login connect", "follow", cost{}},
	{"enter a room", "login connect", "enter", cost{2, 6, 13, 7, 2, 0}},
	{"a chat message", "login connect enter", "chat", cost{1, 3, 7, 4, 1, 0}},
	{"disconnect from one room", "login connect enter", "disconnect", cost{2, 6, 15, 0, 0, 0}},
	{"a whole join, new", "", wholeJoin, cost{4, 12, 28, 15, 4, 0}},
	{"a whole join, returning", "elsewhere", wholeJoin, cost{3, 9, 24, 13, 3, 0}},
}

// visit is one player's use of the gateway.
type visit struct {
	*meter
	id, room, token string
	friend          grid.ID
	socket          *webSocket
}

var visitSteps = map[string]func(*visit){
	"login":     func(v *visit) { v.token = v.logIn(v.id) },
	"elsewhere": func(v *visit) { v.token = v.other.logIn(v.id) },
	"function":  func(v *visit) { v.must(v.token, `POST /v2/rpc/empty ""`) },
	"account":   func(v *visit) { v.must(v.token, "GET /v2/account") },
	"delete":    func(v *visit) { v.must(v.token, "DELETE /v2/account") },
	"friends":   func(v *visit) { v.must(v.token, "GET /v2/friend") },
	"logout":    func(v *visit) { v.must(v.token, "POST /v2/session/logout {}") },
	"score":     func(v *visit) { v.must(v.token, "POST /v2/leaderboard/"+v.board+` {"score":1}`) },
	"befriend":  func(v *visit) { v.must(v.token, "POST /v2/friend?ids="+v.friend.String()) },
	"save": func(v *visit) {
		v.must(v.token, `PUT /v2/storage {"objects":[{"collection":"c","key":"k","value":"{}"}]}`)
	},
	"read": func(v *visit) {
		v.must(v.token, fmt.Sprintf(`POST /v2/storage {"object_ids":[{"collection":"c","key":"k","user_id":"%v"}]}`,
			userOf(v.id)))
	},
	"connect":    func(v *visit) { v.socket = v.connect(v.token) },
	"disconnect": func(v *visit) { v.socket.disconnect() },
	"follow": func(v *visit) {
		reply := v.socket.ask(`"status_follow":{"user_ids":["` + strings.Join(v.online, `","`) + `"]}`)
		for _, user := range v.online {
			v.w.failIf(!strings.Contains(reply, user), "%s is not online: %q", user, reply)
		}
	},
	"enter": func(v *visit) { v.socket.ask(`"channel_join":{"type":1,"target":"` + v.room + `"}`) },
	"chat": func(v *visit) {
		v.socket.ask(`"channel_message_send":{"channel_id":"2...` + v.room + `","content":"{}"}`)
	},
}

func (v *visit) do(steps string) {
	for step := range strings.FieldsSeq(steps) {
		if visitSteps[step] == nil {
			panic("visitSteps has no step " + step)
		}
		visitSteps[step](v)
	}
}

func userOf(id string) grid.ID { return account.Identity{Provider: account.Custom, ID: id}.User() }

// TestCosts pins the work of each lone operation on three nodes, and the manual's table of it.
func TestCosts(t *testing.T) {
	parallel(t)
	table := "| Operation | Entries | Fsyncs | Messages | Hops | Fsyncs in a row | Database round trips |\n" +
		"| --- | --- | --- | --- | --- | --- | --- |\n"
	withMeter(t, 3, func(m *meter) {
		for _, c := range costCases {
			got := m.count(c)
			got.hops = m.time(c, c.hops, m.slowNetwork)
			got.syncs = m.time(c, c.syncs, m.slowDisks)
			got.trips = m.time(c, c.trips, m.slowDatabase)
			if got != c.cost {
				t.Errorf("%s costs %+v, want %+v", c.name, got, c.cost)
			}
			table += fmt.Sprintf("| %s | %d | %d | %d | %d | %d | %d |\n",
				c.name, got.entries, got.fsyncs, got.messages, got.hops, got.syncs, got.trips)
		}
		if m.time(costCase{given: "login", steps: "account"}, 2, m.slowNetwork, m.slowDatabase) != 2 {
			t.Error("the account's hops do not overlap with its database read")
		}
		t.Logf("\n%s", table)
		if page, err := os.ReadFile("../../../docs/internals/cluster.md"); !strings.Contains(string(page), table) {
			t.Errorf("copy the table to docs/internals/cluster.md (%v)", err)
		}
	})
}

func TestCostOfAJoinGrowsOnlyByItsStatus(t *testing.T) {
	parallel(t)
	const nodes = 7
	withMeter(t, nodes, func(m *meter) {
		isJoin := func(c costCase) bool { return c.name == "a whole join, returning" }
		c := costCases[slices.IndexFunc(costCases, isJoin)]
		if got := m.count(c); got.entries != c.entries || got.messages != c.messages+nodes-3 {
			t.Errorf("%+v on %d nodes, and %+v on three", got, nodes, c.cost)
		}
	})
}

func TestCostOfDeletingAGuest(t *testing.T) {
	parallel(t)
	withMeter(t, 3, func(m *meter) {
		got := m.count(costCase{given: "login", steps: "delete"})
		t.Logf("%d messages between nodes", got.messages)
		if got.messages > 200 {
			t.Error("want at most 200")
		}
	})
}

func TestCostOfQuietChat(t *testing.T) {
	parallel(t)
	withMeter(t, 3, func(m *meter) {
		for _, pause := range []time.Duration{30 * time.Millisecond, 300 * time.Millisecond, time.Second} {
			v := m.visit("login connect enter")
			before := m.entries()
			for range 50 {
				v.do("chat")
				time.Sleep(pause)
			}
			if got := m.entries() - before; got != 50 {
				t.Errorf("50 messages, one every %v, took %d entries", pause, got)
			}
			v.leave()
		}
	})
}

// Each of four senders in a room needs a lone message's hops, although the others' messages are being replicated.
func TestChatDoesNotWaitForEarlierRounds(t *testing.T) {
	parallel(t)
	withMeter(t, 3, func(m *meter) {
		const hop = 10 * time.Millisecond
		var senders []*visit
		for range 4 {
			v := m.visit("login connect")
			senders = append(senders, v)
			v.room = senders[0].room
			v.do("enter")
		}
		m.slowNetwork(hop)
		senders[0].do("chat chat chat chat chat") // the leader learns the new latency
		var all sync.WaitGroup
		for _, v := range senders {
			time.Sleep(hop / 4)
			all.Go(func() {
				began := time.Now()
				v.do("chat")
				if took := time.Since(began); took >= 5*hop {
					t.Errorf("a message took %v, with hops of %v", took, hop)
				}
			})
		}
		all.Wait()
		m.slowNetwork(0)
		for _, v := range senders {
			v.leave()
		}
	})
}

// A friend request is pushed through the recipient's leader, and the lists take "online" from the mirror.
func TestFriendRequestBetweenNodes(t *testing.T) {
	parallel(t)
	withMeter(t, 3, func(m *meter) {
		recipient, sender := m.visit("login connect"), m.visit("login")
		sender.friend = userOf(recipient.id)
		sender.do("befriend")
		recipient.socket.await(userOf(sender.id).String())
		for v, want := range map[*visit]bool{sender: true, recipient: false} {
			list := m.must(v.token, "GET /v2/friend")
			m.w.failIf(strings.Contains(list, `"online":true`) != want, "want online %v: %s", want, list)
		}
	})
}

// meter measures the worst placement: one node is the gateway, a second leads the player's slot, and a third leads the
// slots of the room, the leaderboard and the new friend.
type meter struct {
	*edge
	other    *edge
	database *slowStore
	board    string
	online   []string // the ids of 20 players
	names    int
}

func withMeter(t *testing.T, nodes int, f func(*meter)) {
	withCluster(t, size{nodes, nodes}, func(w *world) {
		m := &meter{database: &slowStore{Store: w.records.store}}
		m.edge, m.other = w.startEdge(w.nodes[0], m.database), w.startEdge(w.nodes[1], m.database)
		defer m.stop()
		defer m.other.stop()
		m.board = m.name(2, func(s string) []byte { return []byte(s) })
		_, err := gridcall.Do(context.Background(), m.calls, grid.Caller{Server: true}, leaderboard.Create,
			&leaderboard.CreateRequest{Board: m.board})
		w.failIf(err != nil, "create a board: %v", err)
		for i := range 20 {
			user := userOf(fmt.Sprint("friend", i))
			at, _ := w.nodes[1].running()
			_, err := m.calls.Repeat(context.Background(), grid.SlotOf(user[:]), session.KindOpen,
				fields(&session.OpenRequest{User: user, Origin: at.Shards.Origin(), Status: session.Shown}))
			w.failIf(err != nil, "open a session: %v", err)
			m.online = append(m.online, user.String())
		}
		f(m)
	})
}

// name returns an unused name whose routing key belongs to a slot that the given node leads.
func (m *meter) name(node int, key func(string) []byte) string {
	at, _ := m.w.nodes[node].running()
	for range 1000 {
		m.names++
		if name := fmt.Sprint("name-", m.names); at.LeadsSlot(grid.SlotOf(key(name))) {
			return name
		}
	}
	panic("the leaders are not balanced")
}

// visit runs the first steps of a new player, and waits until the cluster is idle.
func (m *meter) visit(steps string) *visit {
	user := func(id string) []byte { return new(userOf(id))[:] }
	friend := m.name(2, user)
	m.other.logIn(friend)
	v := &visit{meter: m, id: m.name(1, user), friend: userOf(friend),
		room: m.name(2, func(s string) []byte { return grid.AppendKey(nil, grid.StreamRoom, s) })}
	v.do(steps)
	time.Sleep(between(m.w.chance(), 6*time.Second, 7*time.Second))
	return v
}

func (v *visit) leave() {
	if v.socket != nil {
		v.socket.disconnect()
	}
}

// count returns the first three numbers of a cost. It takes the lowest of several runs, because polls and timers
// can fall into one.
func (m *meter) count(c costCase) cost {
	least := cost{entries: math.MaxInt, fsyncs: math.MaxInt, messages: math.MaxInt}
	m.slowNetwork(10 * time.Microsecond) // without any latency, successive entries could share an fsync
	for range 4 {
		v := m.visit(c.given)
		entries, fsyncs, messages := m.entries(), m.fsyncs(), m.w.net.sent.Load()
		v.do(c.steps)
		time.Sleep(2 * time.Millisecond)
		least.messages = min(least.messages, int(m.w.net.sent.Load()-messages))
		least.fsyncs = min(least.fsyncs, m.fsyncs()-fsyncs)
		time.Sleep(4 * time.Second)
		least.entries = min(least.entries, m.entries()-entries)
		v.leave()
	}
	return least
}

// time returns how many steps of the slowed kinds an operation waits for in a row, as the lowest of several runs. One
// logout in six also waits for an account cache's periodic request, so a result above want gets more runs.
func (m *meter) time(c costCase, want int, slowed ...func(time.Duration)) int {
	const step = 10 * time.Millisecond
	const runsMin, runsMax = 3, 7
	least := math.MaxInt
	for run := range runsMax {
		if run >= runsMin && least <= want {
			break
		}
		v := m.visit(c.given)
		for _, slow := range slowed {
			slow(step)
		}
		began := time.Now()
		v.do(c.steps)
		least = min(least, int(time.Since(began)/step))
		for _, slow := range slowed {
			slow(0)
		}
		v.leave()
	}
	return least
}

func (m *meter) entries() (sum int) {
	for _, n := range m.w.nodes {
		at, _ := n.running()
		for _, g := range at.Shards.Groups() {
			if g.Serving() {
				sum += int(g.Raft().LastIndex())
			}
		}
	}
	return sum
}

func (m *meter) fsyncs() (sum int) {
	for _, n := range m.w.nodes {
		sum += int(n.disk.syncs.Load())
	}
	return sum
}

func (m *meter) slowNetwork(d time.Duration) {
	for _, n := range m.w.nodes {
		m.w.net.setLate("", n.addr, d)
	}
}

func (m *meter) slowDisks(d time.Duration) {
	for _, n := range m.w.nodes {
		n.disk.setSlow(d)
	}
}

func (m *meter) slowDatabase(d time.Duration) { m.database.trip.Store(int64(d)) }

// slowStore takes one round trip for a read, and two for a write. TestRoundTrips in cmd/internal/e2e/cluster checks
// that on PostgreSQL.
type slowStore struct {
	record.Store
	trip atomic.Int64
}

func (s *slowStore) View(ctx context.Context, f func(record.Reader) error) error {
	time.Sleep(time.Duration(s.trip.Load()))
	return s.Store.View(ctx, f)
}

func (s *slowStore) Update(ctx context.Context, f func(record.Tx) error) error {
	time.Sleep(2 * time.Duration(s.trip.Load()))
	return s.Store.Update(ctx, f)
}
