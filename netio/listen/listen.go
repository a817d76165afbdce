// Package listen accepts client connections on gnet event loops.
//
// gnet's own listeners stop the event loops when accept fails, for example for lack of descriptors
// or memory. This package pauses and retries instead. On Linux each loop accepts for itself, and a
// failure pauses every port in the process (accept_linux.go). Elsewhere one goroutine accepts for
// all loops, which costs 25% more (accept_other.go).
//
// The package also derives the connection limit from the open file limit (files.go) and configures
// TCP timeouts (keepalive.go).
package listen

import (
	"log/slog"
	"net"
	"time"

	"github.com/panjf2000/gnet/v2"
)

const (
	acceptPauseMin = 5 * time.Millisecond // pause after a failed accept; doubles on each repeat
	acceptPauseMax = time.Second
)

// Port is the listener for clients.
type Port struct {
	config net.ListenConfig
	addr   net.Addr
	log    *slog.Logger
	acceptor
}

// Open listens on addr. An empty host or [::] covers both IPv4 and IPv6. TCP keepalive times are
// derived from pingAfter.
func Open(addr string, pingAfter time.Duration, log *slog.Logger) (*Port, error) {
	p := &Port{log: log, config: net.ListenConfig{KeepAliveConfig: keepAlive(pingAfter)}}
	p.config.SetMultipathTCP(false) // MPTCP does not support TCP_USER_TIMEOUT; see keepalive.go
	var err error
	p.addr, err = p.open(addr)
	return p, err
}

// Reopen listens on the same address again after Close.
func (p *Port) Reopen(engine *gnet.Client) error {
	if _, err := p.open(p.addr.String()); err != nil {
		return err
	}
	return p.Serve(engine)
}

// Addr returns the listening address.
func (p *Port) Addr() net.Addr { return p.addr }

// warn logs an accept failure.
func (p *Port) warn(err error) {
	p.log.Warn("cannot accept a connection; clients must wait", "error", err)
}
