package process

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
)

// These ports are below the ephemeral range, so outgoing connections cannot take them.
const (
	portMin = 18_000
	portMax = 32_000
	draws   = 1000
	heldFor = 5 * time.Minute
)

// Loopback returns addresses for n nodes on free ports of 127.0.0.1.
func Loopback(n int) ([]Place, error) {
	places := make([]Place, n)
	for i := range places {
		port, release, err := ReservePorts(0, 1, 2)
		if err != nil {
			return nil, err
		}
		time.AfterFunc(heldFor, release)
		places[i] = Row(1, port)[0]
	}
	return places, nil
}

// PortsApart is the distance between the ports that Row assigns to consecutive nodes.
const PortsApart = 10

// Row returns predictable addresses for n nodes on 127.0.0.1. The first node uses port for clients,
// port+1 for HTTP and port+2 for peers.
func Row(n, port int) []Place {
	places := make([]Place, n)
	for i := range places {
		for j, addr := range []*string{&places[i].Client, &places[i].HTTP, &places[i].Peer} {
			*addr = fmt.Sprintf("127.0.0.1:%d", port+i*PortsApart+j)
		}
	}
	return places
}

// Namespaces returns addresses for n nodes, each in its own network namespace of the switch.
func Namespaces(s *lan.Switch, n int) []Place {
	const client, http, peer = 7400, 7401, 7402
	places := make([]Place, n)
	for i := range places {
		at := i + 1
		places[i] = Place{
			Client: s.HostPort(at, client), HTTP: s.HostPort(at, http), Peer: s.HostPort(at, peer),
			Namespace: s.Namespace(at),
		}
	}
	return places
}

// ReservePorts returns a base port on 127.0.0.1 such that TCP port base+offset is free for each
// offset.
//
// As a lock across processes, it binds the UDP ports with the same numbers until release is called.
// Other callers of ReservePorts then skip these ports, even while no server is listening.
func ReservePorts(offsets ...int) (base int, release func(), err error) {
	var held []net.PacketConn
	release = func() {
		for _, c := range held {
			c.Close()
		}
		held = nil
	}
	taken := func(offset int) bool {
		c, err := net.ListenPacket("udp", fmt.Sprintf("127.0.0.1:%d", base+offset))
		if err == nil {
			held = append(held, c)
		}
		return err != nil || !canBind(base+offset)
	}
	for range draws {
		base = portMin + rand.IntN(portMax-portMin-slices.Max(offsets))
		if !slices.ContainsFunc(offsets, taken) {
			return base, release, nil
		}
		release()
	}
	return 0, nil, fmt.Errorf("no free port on 127.0.0.1 between %d and %d", portMin, portMax)
}

// canBind reports whether a TCP port is free. It blocks forks meanwhile, because a child that
// inherited the probing socket would keep the port busy.
func canBind(port int) bool {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return false
	}
	defer closeSocket(fd)
	return syscall.Bind(fd, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}) == nil
}

// AddPublicURLs gives each place its client address as its public URL. Throng's SDKs can then move
// to the node of their match.
func AddPublicURLs(places []Place) {
	for i := range places {
		places[i].PublicURL = "ws://" + places[i].Client
	}
}
