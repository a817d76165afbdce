package node

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/wire"
)

// echoModule is a match that sends each input to all its players.
const echoModule = `
local function same(_, _, _, state) return state end
return {
	match_init = function() return {}, 30, "" end,
	match_join_attempt = function(_, _, _, state) return state, true end,
	match_join = same, match_leave = same, match_terminate = same, match_signal = same,
	match_loop = function(_, dispatcher, _, state, inputs)
		for _, input in ipairs(inputs) do
			dispatcher.broadcast_message(1, input.data, nil, input.sender)
		end
		return state
	end,
}`

// counterModule is a game whose players see the sum of their inputs.
const counterModule = `
import { defineMatch, serve } from "throng";
export const InitModule = serve({ counter: defineMatch({
	state: () => ({ sum: 0 }),
	messages: { add(match, player, n: number) { match.state.sum += n; } },
	share: ({ sum }) => ({ sum }),
}) });`

// proxy forwards TCP connections, and can delay or break them.
type proxy struct {
	net.Listener
	life    context.Context
	end     context.CancelFunc
	delay   atomic.Int64
	refuses atomic.Bool
	// onMove is called once, after a WebSocket client's first message has been forwarded.
	onMove atomic.Pointer[func()]
	// repairs counts the pushes to moved clients that would make an SDK read a stream's state again.
	repairs atomic.Int64
}

func startProxy(t *testing.T, target string) *proxy {
	listener, err := net.Listen("tcp", anyPort)
	program.Must(t, err)
	p := &proxy{Listener: listener}
	p.life, p.end = context.WithCancel(context.Background())
	context.AfterFunc(p.life, func() { listener.Close() })
	t.Cleanup(p.end)
	go func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			to, err := net.Dial("tcp", target)
			if err != nil {
				from.Close()
				continue
			}
			context.AfterFunc(p.life, func() { from.Close() })
			go p.copy(from, to)
			go p.copy(to, from)
		}
	}()
	return p
}

func (p *proxy) copy(from, to net.Conn) {
	type chunk struct {
		bytes []byte
		due   time.Time
	}
	chunks := make(chan chunk, 4096)
	go func() {
		defer close(chunks)
		for b := make([]byte, 32<<10); ; {
			n, err := from.Read(b)
			if err != nil {
				return
			}
			chunks <- chunk{slices.Clone(b[:n]), time.Now().Add(time.Duration(p.delay.Load()))}
		}
	}()
	defer to.Close()
	isWebSocket, isToWebSocket := false, false
	for c := range chunks {
		isToWebSocket = isToWebSocket || bytes.HasPrefix(c.bytes, []byte("HTTP/1.1 101"))
		if isToWebSocket {
			p.countRepairs(c.bytes)
		}
		upgrades := bytes.HasPrefix(c.bytes, []byte("GET /node "))
		if upgrades && p.refuses.Load() {
			return
		}
		time.Sleep(time.Until(c.due))
		_, _ = to.Write(c.bytes) // the other direction notices a failure
		if isWebSocket {
			if f := p.onMove.Swap(nil); f != nil {
				go (*f)()
			}
		}
		isWebSocket = isWebSocket || upgrades
	}
}

func (p *proxy) countRepairs(frames []byte) {
	const lengthBytes = 4
	for _, kind := range []grid.Kind{presence.KindEntered, party.KindJoined} {
		p.repairs.Add(int64(bytes.Count(frames, wire.Begin(nil, kind, 0, 0)[lengthBytes:])))
	}
	missed := wire.End(append(wire.Begin(nil, wire.KindMissed, 0, 0), wire.EmptyArray), 0)
	p.repairs.Add(int64(bytes.Count(frames, missed)))
}

// moveNode is a node whose two ports are behind proxies.
type moveNode struct {
	*Node
	clients, peers *proxy
}

// kill makes the node vanish for its clients and peers.
func (n *moveNode) kill() {
	n.clients.end()
	n.peers.end()
	n.mesh.Close()
}

// moveCluster is a cluster in this process, in which each node has a public URL and leads one shard.
type moveCluster struct {
	nodes   []*moveNode
	players atomic.Int64
}

func startMoveCluster(t *testing.T, size int) *moveCluster {
	c := new(moveCluster)
	modules := t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "echo.lua"), []byte(echoModule), 0o600))
	program.Must(t, os.WriteFile(filepath.Join(modules, "main.ts"), []byte(counterModule), 0o600))
	dirs := t.TempDir()
	t.Cleanup(c.stop)
	for i := range size {
		config := testConfig(t)
		config.Node.DataDir = filepath.Join(dirs, fmt.Sprint(i))
		config.Clients.Addr = program.FreeAddr(t)
		config.Cluster.PeerAddr = program.FreeAddr(t)
		n := &moveNode{clients: startProxy(t, config.Clients.Addr), peers: startProxy(t, config.Cluster.PeerAddr)}
		config.Cluster.AdvertisePeer = n.peers.Addr().String()
		config.Cluster.PublicURL = fmt.Sprintf("ws://%s/node", n.clients.Addr())
		config.Scripts.Dir = modules
		config.Node.Shards = size
		config.Cluster.Bootstrap = i == 0
		if i > 0 {
			config.Cluster.Join = []string{c.nodes[0].peers.Addr().String()}
			config.Cluster.SecretFile = secret.Cluster.In("", c.nodes[0].config.Node.DataDir)
		}
		var err error
		n.Node, err = Start(t.Context(), Options{Config: config, Cores: 2})
		program.Must(t, err)
		c.nodes = append(c.nodes, n)
	}
	program.Eventually(t, "each node leads a shard with three voters", func() bool {
		first := c.nodes[0].core
		leaders := map[uint32]bool{0: true}
		for number, s := range first.Topology.Topology().Shards {
			if len(s.Voters) == 3 {
				leaders[first.Router.Leader(number)] = true
			}
		}
		return len(leaders) == size+1
	})
	return c
}

func (c *moveCluster) stop() {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var all sync.WaitGroup
	for _, n := range c.nodes {
		all.Go(func() { _ = n.Stop(ctx) }) // it reports that it had no time to say goodbye
	}
	all.Wait()
}

// movePlayer is a client that counts its disconnects.
type movePlayer struct {
	*client.Client
	disconnects atomic.Int64
}

// dial connects a new player to a node. The other nodes are its fallback.
func (c *moveCluster) dial(t *testing.T, first int, o client.Options) *movePlayer {
	var addrs []string
	for i := range c.nodes {
		addrs = append(addrs, c.nodes[(first+i)%len(c.nodes)].clients.Addr().String())
	}
	p := new(movePlayer)
	o.Credential = client.Custom(fmt.Sprintf("player-%d", c.players.Add(1)))
	o.Disconnected = func(*client.Client, error) { p.disconnects.Add(1) }
	o.PingEvery = program.Patience
	o.First = addrs[0]
	var err error
	p.Client, err = program.Dial(t.Context(), strings.Join(addrs, ","), o)
	program.Must(t, err)
	t.Cleanup(func() { p.Suspend() })
	return p
}

// released returns options with which the client says hello as a released SDK does.
func released() client.Options {
	return client.Options{Dial: func(ctx context.Context, addr string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", addr)
	}}
}

var matchesNamed atomic.Int64

// relayedOn returns the id of a new relayed match whose slot a node leads.
func (c *moveCluster) relayedOn(node int) grid.ID {
	for {
		id := match.NewID(match.Relayed, grid.UserID("match", fmt.Sprint(matchesNamed.Add(1))))
		if c.nodes[node].core.LeadsSlot(grid.SlotOf(match.Key(id))) {
			return id
		}
	}
}

// echoOn starts echo matches until one runs on the given node, and returns its id.
func (c *moveCluster) echoOn(t *testing.T, node int) (id grid.ID) {
	backend := program.DialBackend(t, c.nodes[0].ClientAddr(), c.nodes[0].config.Node.DataDir)
	program.Eventually(t, "a match runs on the node", func() bool {
		var err error
		id, err = backend.StartMatch(t.Context(), authoritative.CreateRequest{Module: "echo"})
		program.Must(t, err)
		return c.nodes[node].core.LeadsSlot(grid.SlotOf(match.Key(id)))
	})
	return id
}

// gathered returns an error unless all members of a match are on the live node that leads its slot.
func (c *moveCluster) gathered(id grid.ID) error {
	key := match.Key(id)
	var nodes []uint32
	for _, n := range c.nodes {
		if n.clients.life.Err() != nil || !n.core.LeadsSlot(grid.SlotOf(key)) {
			continue
		}
		nodes, _ = n.core.Shards.Nodes(grid.SlotOf(key), key, nil)
		if slices.Equal(nodes, []uint32{n.core.Shards.Origin().Node()}) {
			return nil
		}
	}
	return fmt.Errorf("the members are on nodes %v, after %d offers", nodes, c.offers())
}

func (c *moveCluster) offers() (sum uint64) {
	for _, n := range c.nodes {
		sum += n.edge.Stats().Moves.Offered
	}
	return sum
}

// forwarded counts the messages with pushes or relayed data between the nodes so far.
func (c *moveCluster) forwarded() (sum uint64) {
	for _, n := range c.nodes {
		sum += n.core.Forwarder.Stats().Sent
	}
	return sum
}
