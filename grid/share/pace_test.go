package share_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/share"
)

// message is on its way to or from a client.
type message struct {
	at   int64
	data []byte
}

// remote is a paced client behind a link with a delay and a limited speed. All times are in milliseconds.
type remote struct {
	share.Receiver
	speed, delay int64 // in bytes per second, and for one direction
	lossOneIn    int
	down, up     []message
	free         int64 // when the link has sent all of down
	askAt        int64
	intact       bool // the latest frame has applied
	bytes        int
}

// network runs a hub whose parts come from a function of the tick.
type network struct {
	*testing.T
	hub       *share.Hub
	random    *rand.Rand
	rate      int64
	tick, now int64
	clients   []*remote
	world     func(tick int64) string
	mostBytes int // of any tick
	tickBytes int
}

func newNetwork(t *testing.T, rate int, world func(tick int64) string, clients ...*remote) *network {
	n := &network{T: t, random: rand.New(rand.NewPCG(1, 2)), rate: int64(rate), now: 1e6,
		clients: clients, world: world}
	n.hub = share.NewHub(share.Options{Rate: rate, Decimals: share.Exact, Send: n.send})
	for s := range clients {
		n.hub.JoinPaced(grid.SessionID(s), grid.ID{byte(s)})
	}
	return n
}

func (n *network) send(op int64, data []byte, to []grid.SessionID) {
	n.tickBytes += len(data)
	for _, s := range to {
		c := n.clients[s]
		if op != share.OpBinary {
			n.Fatalf("a paced client got the op code %d", op)
		}
		c.bytes += len(data)
		c.free = max(c.free, n.now) + 1000*int64(len(data))/c.speed
		if !n.loses(c) {
			c.down = append(c.down, message{c.free + c.delay + n.random.Int64N(1+c.delay/4), bytes.Clone(data)})
		}
	}
}

func (n *network) loses(c *remote) bool { return c.lossOneIn > 0 && n.random.IntN(c.lossOneIn) == 0 }

func (n *network) reply(c *remote, data []byte) {
	if data != nil && !n.loses(c) {
		c.up = append(c.up, message{n.now + c.delay, data})
	}
}

// deliver passes on what has arrived. Like the SDKs, a client asks once a second after a gap, and
// reports once a second during a silence.
func (n *network) deliver(s int, c *remote) {
	for ; len(c.down) > 0 && c.down[0].at <= n.now; c.down = c.down[1:] {
		changed, err := c.Receive(c.down[0].data)
		c.intact = err == nil
		switch {
		case err == share.ErrGap && c.lossOneIn > 0:
			c.askAt = min(c.askAt, n.now+1000)
		case err != nil:
			n.Fatalf("tick %d: %v", n.tick, err)
		case changed && c.Tick%16 == 1 && string(c.JSON()) != `{"w":`+n.world(c.Tick)+`}`:
			n.Fatalf("client %d has a wrong copy of tick %d", s, c.Tick)
		default:
			c.askAt = n.now + 2500
		}
		n.reply(c, c.Report())
	}
	if n.now >= c.askAt {
		c.askAt = n.now + 1000
		if c.intact {
			n.reply(c, c.Progress())
		} else {
			n.reply(c, share.AskWhole())
		}
	}
	for ; len(c.up) > 0 && c.up[0].at <= n.now; c.up = c.up[1:] {
		n.hub.Receive(grid.SessionID(s), share.OpBinary, c.up[0].data)
	}
}

func (n *network) step(last bool) {
	n.tick++
	n.tickBytes = 0
	err := n.hub.Tick(n.tick, n.now, last, func(p *share.Parts) error { return p.All("w", text(n.world(n.tick))) })
	if err != nil {
		n.Fatal(err)
	}
	n.mostBytes = max(n.mostBytes, n.tickBytes)
	n.wait(1000 / n.rate)
}

func (n *network) wait(ms int64) {
	for end := n.now + ms; n.now < end; {
		n.now = min(n.now+10, end)
		for s, c := range n.clients {
			n.deliver(s, c)
		}
	}
}

func (n *network) run(seconds int64) {
	for range seconds * n.rate {
		n.step(false)
	}
}

// churning returns a world of which the given bytes change in each tick, besides a fixed map.
func churning(changing, fixed int) func(int64) string {
	board := strings.Repeat("m", fixed)
	return func(tick int64) string {
		return fmt.Sprintf(`{"map":"%s","moving":"%s%d"}`, board, strings.Repeat("x", changing), tick)
	}
}

func TestSlowPlayerGetsFewerUpdates(t *testing.T) {
	for _, rate := range []int{10, 60} {
		for _, changing := range []int{500, 2000, 8000} {
			slow, fast := &remote{speed: 50_000, delay: 200}, &remote{speed: 1e8}
			n := newNetwork(t, rate, churning(changing, 0), slow, fast)
			n.run(1)
			var worst int64
			for range 15 * rate {
				n.step(false)
				worst = max(worst, n.now-slow.Time)
				if fast.Tick != n.tick {
					t.Fatalf("at tick %d, the fast player has tick %d", n.tick, fast.Tick)
				}
			}
			t.Logf("%d bytes at %d Hz: at most %d ms behind", changing, rate, worst)
			if worst > 2000 {
				t.Fail()
			}
		}
	}
}

func TestLargeStateTravelsOnce(t *testing.T) {
	const size = 400_000
	for _, rate := range []int{1, 20} {
		c := &remote{speed: 50_000, delay: 200}
		n := newNetwork(t, rate, churning(10, size), c)
		n.run(15)
		if n.now-c.Time > 1500 || c.bytes > size*21/20 {
			t.Errorf("at %d Hz, the player is %d ms behind after %d bytes", rate, n.now-c.Time, c.bytes)
		}
	}
}

func TestStallCausesNoSecondDownload(t *testing.T) {
	const size = 400_000
	for stall, downloads := range map[int64]int{4000: 1, 12_000: 1, 30_000: 2} {
		c := &remote{speed: 50_000, delay: 200}
		n := newNetwork(t, 20, churning(200, size), c)
		n.run(15)
		c.free = n.now + stall
		n.run(stall/1000 + 15)
		if n.now-c.Time > 1500 || c.bytes/size > downloads {
			t.Errorf("after a stall of %d ms, the player is %d ms behind, with %d bytes", stall, n.now-c.Time, c.bytes)
		}
	}
}

func TestLostMessagesAreRepaired(t *testing.T) {
	var clients []*remote
	for i := range int64(6) {
		clients = append(clients, &remote{speed: 30_000 << i, delay: 40 * i, lossOneIn: 25})
	}
	n := newNetwork(t, 20, churning(3000, 40_000), clients...)
	n.run(60)
	for _, c := range clients {
		c.lossOneIn = 1 << 40
	}
	n.run(15)
	for s, c := range clients {
		if n.now-c.Time > 2500 {
			t.Errorf("client %d is %d ms behind", s, n.now-c.Time)
		}
	}
}

func TestPlayersWhoAreBehindGetTheLastState(t *testing.T) {
	for _, seconds := range []int64{1, 20} { // during the download, and after it
		c := &remote{speed: 20_000, delay: 200}
		n := newNetwork(t, 20, churning(3000, 100_000), c)
		n.run(seconds)
		before := c.bytes
		n.step(true)
		n.wait(10_000)
		if c.Tick != n.tick || c.bytes-before > 105_000 {
			t.Errorf("the player ends with tick %d of %d, after %d more bytes", c.Tick, n.tick, c.bytes-before)
		}
	}
}

func TestManyDownloadsAreSpread(t *testing.T) {
	var clients []*remote
	for i := range int64(20) {
		clients = append(clients, &remote{speed: 1e6 + i*1e5, delay: 10 * i})
	}
	n := newNetwork(t, 10, churning(10, 500_000), clients...)
	n.run(8)
	for s, c := range clients {
		if n.now-c.Time > 1000 || c.bytes > 550_000 || n.mostBytes > 800<<10 {
			t.Errorf("client %d is %d ms behind after %d bytes; a tick sent %d", s, n.now-c.Time, c.bytes, n.mostBytes)
		}
	}
}

func TestFalseReportsHurtOnlyTheirSender(t *testing.T) {
	honest, liar := &remote{speed: 1e8}, &remote{speed: 1e8, lossOneIn: 1}
	n := newNetwork(t, 20, churning(2000, 50_000), honest, liar)
	lies := [][]byte{{1}, {1, 0xff}, {1, 0xff, 0xff, 0x7f, 0xff, 0x7f}, {1, 0, 0}, {0}, {9}}
	for range 400 {
		n.hub.Receive(1, share.OpBinary, lies[n.random.IntN(len(lies))])
		n.step(false)
		if n.tick > 40 && honest.Tick != n.tick {
			t.Fatalf("at tick %d, the honest player has tick %d", n.tick, honest.Tick)
		}
	}
}

func TestReconnectDoesNotWaitForLostFrames(t *testing.T) {
	c := &remote{speed: 1e6}
	n := newNetwork(t, 20, churning(8000, 0), c)
	n.run(2)
	c.lossOneIn = 1
	n.run(2)
	before := c.bytes
	n.hub.Reconnected(0)
	n.step(false)
	if c.bytes == before {
		t.Error("the new connection got no frame")
	}
}

func FuzzReceive(f *testing.F) {
	f.Add([]byte{0, 1, 5, 0, 0, 0, 7, 0, 1, 5}, []byte{0, 1, 5, 0, 0, 3, 7, 0, 10, 0, 0})
	f.Fuzz(func(t *testing.T, first, second []byte) {
		var r share.Receiver
		_, _ = r.Receive(first)
		before := string(r.JSON())
		if _, err := r.Receive(second); err != nil && string(r.JSON()) != before {
			t.Errorf("%v changed the copy", err)
		}
		s := newSingle()
		s.JoinPaced(1, grid.ID{})
		s.step(t, "1")
		s.Receive(1, share.OpBinary, first)
		s.step(t, "2")
	})
}
