// Package network provides real TCP connections between nodes.
package network

import (
	"context"
	"errors"
	"fmt"
	"net"
	"syscall"

	"github.com/thronggrid/throng/shard/peer/mesh"
)

// TCP implements mesh.Network with package net. It is safe for concurrent use.
type TCP struct{}

var _ mesh.Network = TCP{}

// Listen listens on host:port. Port 0 picks a free port.
func (TCP) Listen(address string) (net.Listener, error) { return net.Listen("tcp", address) }

// Dial connects to host:port. The error wraps mesh.ErrRefused if the connection is refused.
func (TCP) Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return nil, fmt.Errorf("%w: %w", mesh.ErrRefused, err)
	}
	return c, err
}

// TryListen checks that addr is available by listening on it briefly. An empty addr is accepted.
func TryListen(addr string) error {
	if addr == "" {
		return nil
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	return l.Close()
}
