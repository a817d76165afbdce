package sdk_test

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

// These tests use Godot's own networking over ThrongPeer. netio/godot/test/world.gd is the game.

// connectPeers has the players join one named match at once, and returns them in the order of their peer ids.
func connectPeers(players ...*player) []*player {
	name := unique()
	var calls []*call
	for _, p := range players {
		p.do("join", "named", name, "")
	}
	for _, p := range players {
		calls = append(calls, p.start("peer"))
	}
	byID := make([]*player, len(players))
	for i, c := range calls {
		byID[number(c.value())-1] = players[i]
	}
	for _, p := range byID {
		p.await(func() bool { return len(p.events("peer connected")) == len(players)-1 },
			func() string { return "some peers are missing" })
	}
	return byID
}

func (p *player) world(command string, argument int) string {
	p.t.Helper()
	return p.do("world", command, fmt.Sprint(argument))
}

// play starts the game. The returned function ends it, and checks that every peer has received everything in order.
func play(peers []*player, rpcsPerFrame int) (finish func()) {
	host := peers[0]
	host.world("avatars", 0)
	for _, p := range peers {
		p.world("play", rpcsPerFrame)
	}
	return func() {
		var rpcs, avatars []string
		for i, p := range peers {
			sent := p.world("play", 0)
			rpcs = append(rpcs, fmt.Sprintf("%d: %s", i+1, sent))
			avatars = append(avatars, fmt.Sprintf("Avatar%d@%s", i+1, sent))
		}
		slices.Sort(avatars)
		_, coins, _ := strings.Cut(host.world("tally", 0), " Coin")
		spawns := host.world("spawns", 0)
		want := fmt.Sprintf("out of order: 0; RPCs: { %s }; spawns: %s; %s Coin%s",
			strings.Join(rpcs, ", "), spawns, strings.Join(avatars, " "), coins)
		for _, p := range peers {
			p.until(want, "world", "tally", "0")
			p.sees("peer disconnected")
			p.sees("error")
		}
		host.t.Logf("all %d peers have: %s", len(peers), want)
	}
}

// TestGodotPeersSurviveFailures has eight players on three nodes play through five failures.
func TestGodotPeersSurviveFailures(t *testing.T) {
	t.Parallel()
	cluster := program.StartCluster(t, program.Options{Limits: true, Flags: []string{"--session-grace", "10m"}})
	d, relays := godot.start(t), map[*player][]*relay{}
	var players []*player
	for i := range 8 {
		own, addrs := startingAt(t, slices.Concat(cluster.Addrs()[i%3:], cluster.Addrs()[:i%3])...)
		p := d.logIn(t, login{patience: 20 * time.Second}, addrs...)
		players, relays[p] = append(players, p), own
	}
	peers := connectPeers(players...)
	host, finish := peers[0], play(peers, 1)
	survive := func(what string, p *player, fail func()) {
		time.Sleep(500 * time.Millisecond)
		before, began := len(p.events("state connected")), time.Now()
		fail()
		p.await(func() bool { return len(p.events("state connected")) > before }, func() string { return what })
		t.Logf("%s: back after %.1f s", what, time.Since(began).Seconds())
	}
	onEachPair := func(p *player, do func(*pair)) func() {
		return func() {
			for _, r := range relays[p] {
				r.eachPair(do)
			}
		}
	}
	reset := func(p *pair) { p.client.Close() }
	hostNode := cluster.Nodes[slices.Index(players, host)%3]

	survive("the host's node is killed", host, hostNode.Kill)
	survive("a guest's connection is reset", peers[1], onEachPair(peers[1], reset))
	survive("the host's connection is reset", host, onEachPair(host, reset))
	survive("a guest's network goes silent", peers[2], onEachPair(peers[2], func(p *pair) { p.dead.Store(true) }))
	program.Must(t, hostNode.Start(t.Context()), cluster.Ready(t.Context()))
	survive("maintenance of 3 s", host, func() {
		_, err := hostNode.Admin(t.Context(), "maintenance", "close", "--message", "Back soon.", "--grace", "0s")
		time.Sleep(3 * time.Second)
		_, openErr := hostNode.Admin(t.Context(), "maintenance", "open")
		program.Must(t, err, openErr)
	})
	finish()
}

func TestGodotPeers(t *testing.T) {
	addr := program.Serve(t, t.TempDir(), "--log-level", "warn", "--session-grace", "10m")
	each(t, []sdk{godot}, func(t *testing.T, d *driver) {
		connect := func(t *testing.T, n int) (all []*player) {
			for range n {
				all = append(all, d.connect(t, addr))
			}
			t.Cleanup(func() {
				for _, p := range all {
					p.do("close")
				}
			})
			return all
		}
		t.Run("large packets", func(t *testing.T) { largePackets(t, d, addr) })
		t.Run("leaving", func(t *testing.T) { peersLeave(connectPeers(connect(t, 4)...)) })
		t.Run("impostors", func(t *testing.T) { impostors(connect(t, 4)) })
		t.Run("last packets", func(t *testing.T) { lastPackets(t, d, addr) })
		t.Run("passwords", func(t *testing.T) { passwords(connect(t, 4)) })
		t.Run("restarted games", func(t *testing.T) { restartedPeers(t, d, addr) })
		t.Run("sixteen players", func(t *testing.T) {
			peers := connectPeers(connect(t, 16)...)
			finish := play(peers, 3)
			time.Sleep(time.Second)
			for _, p := range peers[1:] { // one process is too slow to run all at full speed, and limits are per player
				p.world("play", 0)
			}
			time.Sleep(4 * time.Second)
			finish()
		})
	})
}

func largePackets(t *testing.T, d *driver, addr string) {
	r := newRelay(t, addr)
	host, guest := d.connect(t, addr), d.connect(t, r.addr)
	match := host.do("join", "match", "", "")
	host.gets("1", "peer")
	guest.do("join", "match", match, "")
	guest.gets("2", "peer")
	host.sees("peer connected ", "2")
	r.offline(guest, func() { host.world("blob", 1_000_000) })
	host.world("blob", 0)
	guest.sees("blob ", "1 1000000 true 4611686018427387905 🎮", "1 0 true 4611686018427387905 🎮")

	r.offline(guest, func() {
		for range 5 {
			host.world("blob", 1_000_000)
		}
		host.sees("peer disconnected ", "2")
	})
	guest.sees("server disconnected", "")
}

// lastPackets has the host close its peer while the guest is offline.
func lastPackets(t *testing.T, d *driver, addr string) {
	r, name := newRelay(t, addr), unique()
	host, guest := d.connect(t, addr), d.connect(t, r.addr)
	for _, p := range []*player{host, guest} {
		p.do("join", "named", name, "")
		p.do("peer")
	}
	host.sees("peer connected ", "2")
	var rejoining *call
	r.offline(guest, func() {
		host.world("last_words", 200_000)
		rejoining = host.start("join", "named", name, "")
	})
	guest.sees("server disconnected", "")
	guest.sees("blob 1 200000 true", " 4611686018427387905 🎮")
	rejoining.value()
	host.gets("1", "peer")
}

// passwords uses an auth_callback. A guest must reach nobody before the host has accepted it.
func passwords(players []*player) {
	name := unique()
	for i, password := range []string{"open", "open", "wrong", "open"} {
		players[i].do("join", "named", name, "")
		players[i].do("peer", password)
	}
	host, first, rejected, last := players[0], players[1], players[2], players[3]
	rejected.sees("server disconnected", "")
	host.sees("peer connected ", "2", "4")
	first.sees("peer connected ", "1", "4")
	last.sees("peer connected ", "1", "2")
	first.world("blob", 5)
	last.sees("blob 2 5 true", " 4611686018427387905 🎮")
}

func peersLeave(peers []*player) {
	host := peers[0]
	host.world("kick", 4)
	peers[3].sees("server disconnected", "")
	peers[1].sees("peer disconnected ", "4")
	peers[2].do("free")
	peers[1].sees("peer disconnected ", "4", "3")
	host.world("last_words", 10)
	peers[1].sees("server disconnected", "")
	peers[1].sees("blob 1 10 true", " 4611686018427387905 🎮")
}

func impostors(players []*player) {
	host, guest, impostor, late := players[0], players[1], players[2], players[3]
	match := host.do("join", "match", "", "")
	host.do("peer")
	guest.do("join", "match", match, "")
	guest.do("peer")
	host.sees("peer connected ", "2")
	guest.sees("peer connected ", "1")
	finish := play([]*player{host, guest}, 1)

	impostor.do("join", "match", match, "")
	impostor.do("enterRoom", host.do("room"))
	random := rand.New(rand.NewPCG(1, 2))
	kinds := []byte{1, 2, 3, 5, 6} // all except the hellos, with which anyone can become a guest
	for i := range 200 {
		batch := binary.LittleEndian.AppendUint32([]byte{kinds[i%len(kinds)]}, uint32(i%2))
		batch = append(batch, make([]byte, 18*(i%2))...)
		for range random.IntN(40) {
			batch = append(batch, byte(random.IntN(8)))
		}
		impostor.do("sendToRoom", hex.EncodeToString(batch))
	}
	finish()
	// This status marks a host with the addon of 0.7.0, which the games report as an error. It must elect nobody.
	impostor.do("setMatchStatus", "[host]")
	late.do("join", "match", match, "")
	for _, p := range []*player{host, guest} {
		if connected := p.events("peer connected"); len(connected) != 1 {
			p.t.Errorf("the peers are %q", connected)
		}
	}
	late.gets("3", "peer")
	guest.sees("server disconnected")
}

// restartedPeers stops both games without a goodbye, as the editor does, and starts them again.
func restartedPeers(t *testing.T, d *driver, addr string) {
	r, name := newRelay(t, addr), unique()
	logins := []login{{provider: "device", secret: unique()}, {provider: "device", secret: unique()}}
	for i, l := range logins {
		p := d.logIn(t, l, r.addr)
		p.do("join", "named", name, "")
		p.gets(fmt.Sprint(i+1), "peer")
	}
	r.stop()
	var calls []*call
	for _, l := range slices.Backward(logins) {
		p := d.logIn(t, l, addr)
		p.do("join", "named", name, "")
		calls = append(calls, p.start("peer"))
	}
	if ids := calls[0].value() + calls[1].value(); ids != "12" && ids != "21" {
		t.Errorf("the ids are %s", ids)
	}
}
