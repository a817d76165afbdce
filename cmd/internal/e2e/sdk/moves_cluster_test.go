package sdk_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/wire"
)

// moveStep is a point in a move at which the test's proxies can hold bytes back. They find only atDial in TLS.
type moveStep string

const (
	atDial    moveStep = "dial"    // the client opens the new connection
	atHello   moveStep = "hello"   // it has stopped sending, but the session has not moved
	atWelcome moveStep = "welcome" // the session has moved, and the old node's goodbye comes first
	atGoodbye moveStep = "goodbye" // the session has moved, and the new node's welcome comes first

	afterOffer moveStep = "offer" // each read from the old node, from the offer on
)

// movePlan has a function for some steps. It may block, and returns false to break the connection.
type movePlan map[moveStep]func() bool

func (p movePlan) reach(step moveStep) bool { return p[step] == nil || p[step]() }

// moveCluster is three nodes whose public URLs lead through gates, which follow the current plan.
type moveCluster struct {
	*process.Cluster
	plan        atomic.Pointer[movePlan]
	nginx       string // its address, if the public URLs are paths on it
	certificate string // files, for nginx and tlsFront
	key         string
}

func newMoveCluster(t *testing.T, shards int) *moveCluster {
	peer := program.PeerCertificate(t)
	c := &moveCluster{certificate: peer[1], key: peer[5]}
	c.plan.Store(new(movePlan))
	c.Cluster = program.NewCluster(t, program.Options{
		Modules: "testdata/moves",
		// A move that is held for two seconds releases more inputs at once than a match takes by default.
		Flags: []string{"--match-inputs-max", "4096",
			"--script-timeout", "1m", "--session-grace", "10m", "--hello-timeout", "1m"},
		Bootstrap: []string{"--shards", fmt.Sprint(shards)},
	})
	return c
}

// startDirect starts a cluster with one shard, so that a test knows which node runs a match.
func startDirect(t *testing.T) *moveCluster {
	c := newMoveCluster(t, 1)
	for _, n := range c.Nodes {
		n.Place.PublicURL = "ws://" + c.gate(t, n.Place.Client) + "/moved"
	}
	program.Must(t, c.Start(t.Context()), c.AwaitBalanced(t.Context(), 1))
	return c
}

const nginxConfig = `daemon off; master_process off; pid pid; events {}
http {
	access_log off;
	client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
	server {
		listen %s ssl;
		ssl_certificate %s;
		ssl_certificate_key %s;
		proxy_http_version 1.1;
		proxy_set_header Upgrade $http_upgrade;
		proxy_set_header Connection upgrade;
		%s
	}
}`

// startBehindNginx starts a cluster in which each node leads a shard, and has a path on one nginx with TLS.
func startBehindNginx(t *testing.T) *moveCluster {
	path, err := exec.LookPath("nginx")
	if err != nil {
		path, err = exec.LookPath("/usr/sbin/nginx")
	}
	needs.Met(t, err)
	c := newMoveCluster(t, 3)
	c.nginx = program.FreeAddr(t)
	gate := c.gate(t, c.nginx)
	var locations []string
	for _, n := range c.Nodes {
		n.Place.PublicURL = "wss://" + gate + pathOf(n)
		locations = append(locations, fmt.Sprintf("location = %s { proxy_pass http://%s; }", pathOf(n), n.Place.Client))
	}
	dir := t.TempDir()
	config := fmt.Sprintf(nginxConfig, c.nginx, c.certificate, c.key, strings.Join(locations, "\n"))
	args := []string{"-p", dir, "-e", "stderr", "-c", writeFile(t, dir, "nginx.conf", config)}
	nginx, err := process.Start(process.Command{Name: path, Args: args})
	program.Must(t, err)
	t.Cleanup(nginx.Kill)
	program.Must(t, c.Start(t.Context()), c.AwaitBalanced(t.Context(), 3))
	if nginx.Exited() {
		t.Fatal(nginx.Ended())
	}
	return c
}

func pathOf(n *process.Node) string { return fmt.Sprint("/node-", n.Number()) }

// startDrivers starts drivers that trust the cluster's certificate.
func (c *moveCluster) startDrivers(t *testing.T, all []sdk) (drivers []*driver) {
	env := []string{"NODE_EXTRA_CA_CERTS=" + c.certificate, "TRUSTED_CERTIFICATE=" + c.certificate}
	for _, s := range all {
		drivers = append(drivers, s.start(t, env...))
	}
	return drivers
}

// gate returns the address of a proxy for the connections that moves open.
func (c *moveCluster) gate(t *testing.T, to string) string {
	return listen(t, func(client net.Conn) {
		defer client.Close()
		plan := *c.plan.Load()
		if !plan.reach(atDial) {
			return
		}
		reads := 0
		welcomed := false
		splice(client, to, func([]byte) bool {
			reads++
			return reads != 2 || plan.reach(atHello) // the first is the request for a WebSocket
		}, func(b []byte) bool {
			if welcomed || !hasWelcome(b) {
				return true
			}
			welcomed = true
			return plan.reach(atWelcome)
		})
	})
}

// splice connects a client to a server, until either closes or the function for its bytes returns false.
func splice(client net.Conn, to string, fromClient, fromServer func([]byte) bool) {
	defer client.Close()
	server, err := net.Dial("tcp", to)
	if err != nil {
		return
	}
	defer server.Close()
	orBreak := func(pass func([]byte) bool) func([]byte) bool {
		return func(b []byte) bool {
			passes := pass(b)
			if !passes {
				client.Close()
				server.Close()
			}
			return passes
		}
	}
	var p pair
	go p.forward(server, client, orBreak(fromClient))
	p.forward(client, server, orBreak(fromServer))
}

// tlsFront returns the address of a proxy that terminates TLS.
func (c *moveCluster) tlsFront(t *testing.T, to string) string {
	certificate, err := tls.LoadX509KeyPair(c.certificate, c.key)
	program.Must(t, err)
	config := &tls.Config{Certificates: []tls.Certificate{certificate}}
	return listen(t, func(client net.Conn) { splice(tls.Server(client, config), to, passAll, passAll) })
}

// mover is a player whose first connection leads through a proxy of its own.
type mover struct {
	*player
	offers atomic.Int64 // not counted if nginx terminates TLS
	open   atomic.Int64 // the connections; on a busy machine, the SDK races several
	left   atomic.Bool  // all of them have ended
}

// door returns the address of that proxy.
func (m *mover) door(t *testing.T, to string, plan movePlan) string {
	return listen(t, func(client net.Conn) {
		m.open.Add(1)
		defer func() {
			if m.open.Add(-1) == 0 {
				m.left.Store(true)
			}
		}()
		saidGoodbye := false
		splice(client, to, passAll, func(b []byte) bool {
			m.offers.Add(int64(bytes.Count(b, []byte("://127.0.0.1:"))))
			if bytes.Contains(b, []byte(wire.Moved.Text())) && !saidGoodbye {
				saidGoodbye = true // the close frame repeats the text
				return plan.reach(atGoodbye)
			}
			return m.offers.Load() == 0 || saidGoodbye || plan.reach(afterOffer)
		})
	})
}

// connect logs a player in on a node. Without TLS, the other nodes are its fallback.
func (c *moveCluster) connect(t *testing.T, d *driver, n *process.Node, secure bool) *mover {
	m := new(mover)
	plan := *c.plan.Load()
	var addrs []string
	switch isWebSocket := d.scheme == "ws://"; {
	case !secure:
		others := slices.DeleteFunc(c.Addrs(), func(addr string) bool { return addr == n.Addr })
		addrs = []string{m.door(t, n.Addr, plan)}
		for _, addr := range others {
			r := newRelay(t, addr)
			r.down.Store(true) // until the player has logged in
			defer r.down.Store(false)
			addrs = append(addrs, r.addr)
		}
	case isWebSocket && c.nginx != "":
		addrs = []string{"wss://" + m.door(t, c.nginx, plan) + pathOf(n)}
	case isWebSocket:
		addrs = []string{"wss://" + c.tlsFront(t, m.door(t, n.Addr, plan))}
	default:
		addrs = []string{"tls://" + c.tlsFront(t, m.door(t, n.Addr, plan))}
	}
	m.player = d.logIn(t, login{timeout: 2 * program.Patience}, addrs...)
	t.Cleanup(func() { m.start("close").wait() }) // or it would still move in the next scenario
	return m
}

// signal is a condition for which proxies wait. It also comes true when the test ends.
type signal struct {
	context.Context
	raise context.CancelFunc
}

func newSignal(t *testing.T) signal {
	ctx, cancel := context.WithCancel(t.Context())
	return signal{ctx, cancel}
}
