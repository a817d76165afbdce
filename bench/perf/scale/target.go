package scale

import (
	"context"
	"io"
	"math/rand/v2"
	"net"
	"runtime"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/tunnel"
)

// Target describes how to reach the nodes.
type Target struct {
	Addrs     []string
	InMemory  bool
	TLS       bool
	TLSCAFile string
}

// tunnelsPerCore is how many tunnel sockets to open per CPU core. It is high enough that the kernel
// spreads them over all of a node's event loops.
const tunnelsPerCore = 8

// dialers returns a dialer for each node. They work until ctx ends.
func (t *Target) dialers(ctx context.Context) (all []player.Dialer, err error) {
	if t.InMemory {
		dialer, err := openTunnels(ctx, t.Addrs[0])
		return []player.Dialer{dialer}, err
	}
	server := process.Selection{TLS: t.TLS, TLSCAFile: t.TLSCAFile}
	config, err := server.TLSConfig()
	for _, addr := range t.Addrs {
		all = append(all, player.TCP(addr, config))
	}
	return all, err
}

func openTunnels(ctx context.Context, addr string) (player.Dialer, error) {
	tunnels := make([]*tunnel.Client, tunnelsPerCore*runtime.NumCPU())
	for i := range tunnels {
		socket, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		if err != nil {
			return nil, err
		}
		tunnels[i] = tunnel.NewClient(socket)
		context.AfterFunc(ctx, tunnels[i].Close)
	}
	return func(_ context.Context, r tunnel.Receiver) (io.WriteCloser, error) {
		return tunnels[rand.N(len(tunnels))].Open(r)
	}, nil
}
