package follow

import (
	"runtime"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// crowd is a world in which every user is online, and every connection follows 20 users. Its shards and its gateway
// allocate nothing, so that only the Tracker is measured.
type crowd struct {
	*world
	players, joined int
	ids             Users
	key, body       []byte
}

func newCrowd(t testing.TB, players int) *crowd {
	c := &crowd{world: &world{t: t}, players: players, ids: make(Users, 20)}
	c.Tracker = New(func(grid.Deliver) grid.ShardClient { return c }, c, 1, c)
	c.partition = c.partitions[0]
	for range players {
		c.join()
	}
	return c
}

func (c *crowd) Send([]uint64, []byte, grid.Audience, grid.Kind, []byte) { c.events++ }

func (c *crowd) Read(_ grid.Slot, _ grid.Level, _ grid.Kind, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	in.Array()
	m := presence.Member{Session: 1, User: grid.ID(in.Bytes()[1:]), Status: "in level 1",
		Username: "a username"}
	return appendList(pack.AppendInt(pack.AppendArray(out, 2), 0), []presence.Member{m}), nil
}

// join adds a connection, which replaces the oldest one if the crowd is complete.
func (c *crowd) join() {
	if c.joined >= c.players {
		c.Disconnect(uint64(c.joined - c.players))
	}
	for n := range c.ids {
		c.ids[n] = userN((20*c.joined + n) * 7919 % c.players)
	}
	c.Follow(uint64(c.joined), c.ids, func([]byte, error) {})
	c.joined++
	c.run()
}

// change gives a user a new status.
func (c *crowd) change() {
	c.stamp++
	c.micros += 1000
	user := userN(int(c.stamp) * 7919 % c.players)
	status := "in level 2, and winning"[:10+c.stamp/int64(c.players)%13]
	c.key = grid.StatusKey(c.key[:0], user)
	b := pack.AppendBool(pack.AppendInt(pack.AppendArray(c.body[:0], 4), c.stamp), true)
	b = pack.AppendBytes(grid.AppendSession(pack.AppendArray(b, 4), 1), user[:])
	b = pack.AppendString(pack.AppendString(b, status), "a username")
	c.body = pack.AppendBool(b, true) // from the user's slot
	c.HandlePush(c.key, nil, presence.KindStatusChange, c.body)
	c.run()
}

// TestHeapObjects checks that the garbage collector has no objects to mark per player.
func TestHeapObjects(t *testing.T) {
	objects := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapObjects)
	}
	const players = 20_000
	before := objects()
	c := newCrowd(t, players)
	if n := objects() - before; n > players/20 || c.Stats().Users != players {
		t.Errorf("%d heap objects for %+v", n, c.Stats())
	}
}

func TestAllocations(t *testing.T) {
	c := newCrowd(t, 1000)
	if n := testing.AllocsPerRun(2000, c.change); n != 0 || c.events != 2001 {
		t.Errorf("a status change allocates %v times, and 2,001 caused %d events", n, c.events)
	}
	// With many more users than follows, every user that a connection follows has to be read.
	c = newCrowd(t, 0)
	c.players, c.joined = 1_000_000, 1_000_000
	if n := testing.AllocsPerRun(500, c.join); n > 5 {
		t.Errorf("a join and a leave allocate %v times, want at most 5", n)
	}
}

// An iteration visits at most scanTurn users, so the iterations show whether other slots' users are visited.
func TestRecheckVisitsOnlyItsSlots(t *testing.T) {
	const players = 3 * scanTurn
	c := newCrowd(t, 0)
	moved := grid.SlotSetOf(0, 77, grid.Slots-1)
	inMoved := 0
	for n := range players {
		c.Follow(uint64(n), Users{userN(n)}, func([]byte, error) {})
		if moved.Has(grid.SlotOf(new(userN(n))[:])) {
			inMoved++
		}
	}
	c.run()

	c.Recheck(moved)
	turns := 0
	for runTurn(c.partition) {
		turns++
	}
	if turns != 1 || inMoved == 0 || len(c.due) != inMoved {
		t.Errorf("%d iterations marked %d users as stale, want 1 and %d", turns, len(c.due), inMoved)
	}
}

// BenchmarkCrowd measures a node with 100,000 players.
func BenchmarkCrowd(b *testing.B) {
	c := newCrowd(b, 100_000)
	run := func(name string, f func()) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				f()
			}
		})
	}
	run("join and leave", c.join)
	run("status change", c.change)
	run("garbage collection", runtime.GC)
}
