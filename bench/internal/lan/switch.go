package lan

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"sort"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	networksMax = 250
	mtuBytes    = 9000
)

var errUnsupported = errors.New("network namespaces need Linux")

// Switch connects nodes that each run in their own network namespace.
type Switch struct {
	*Rules
	number int          // unique among the machine's switches
	ports  []*os.File   // TUN device per node; node 0's is in this process's network
	spaces []*Namespace // namespace per node; nil for node 0
	delays delays
	group  sync.WaitGroup
}

// CheckSwitch returns an error if this machine cannot run a Switch.
func CheckSwitch() error {
	if runtime.GOOS != "linux" {
		return errUnsupported
	}
	if os.Geteuid() != 0 {
		return errors.New("network namespaces need root: run it with sudo")
	}
	if _, err := exec.LookPath("ip"); err != nil {
		return errors.New("network namespaces need the tool ip: apt-get install iproute2")
	}
	space, err := NewNamespace()
	if err == nil {
		err = errors.Join(space.Do(tryDevice), space.Close())
	}
	if err != nil { // most containers forbid namespaces
		return fmt.Errorf("this machine does not allow creating network namespaces: %w", err)
	}
	return nil
}

func tryDevice() error {
	f, err := openDevice("throng")
	if err != nil {
		return err
	}
	return f.Close()
}

// NewSwitch creates n namespaces connected by a switch. The caller must Close it.
func NewSwitch(ctx context.Context, n int) (*Switch, error) {
	rules, err := NewRules(n)
	if err != nil {
		return nil, err
	}
	s := &Switch{Rules: rules}
	if err := s.make(ctx, n); err != nil {
		return nil, errors.Join(fmt.Errorf("create a network: %w", err), s.Close())
	}
	s.delays.timer = time.AfterFunc(0, func() { s.delays.flush(s.deliver) })
	for i := range s.ports {
		s.group.Go(func() { s.forward(i) })
	}
	return s, nil
}

func (s *Switch) make(ctx context.Context, n int) error {
	if err := s.claimNumber(); err != nil {
		return err
	}
	if err := s.configureDevice(ctx, Clients); err != nil {
		return err
	}
	for i := 1; i <= n; i++ {
		space, err := NewNamespace()
		if err != nil {
			return err
		}
		s.spaces = append(s.spaces, space)
		if err := space.Do(func() error { return s.addNode(ctx, i) }); err != nil {
			return err
		}
	}
	return nil
}

// addNode sets up a node's TUN and loopback devices. It must run in the node's network namespace.
func (s *Switch) addNode(ctx context.Context, i int) error {
	port, err := openDevice(s.device(i))
	if err != nil {
		return err
	}
	s.ports = append(s.ports, port)
	if err := ip(ctx, "link", "set", "lo", "up"); err != nil {
		return err
	}
	return s.configureDevice(ctx, i)
}

// claimNumber picks an unused switch number and reserves it by creating node 0's TUN device. The
// device works as a lock: no other process can create one with the same name, and the kernel
// removes it when this process exits.
func (s *Switch) claimNumber() error {
	for s.number = range networksMax {
		port, err := openDevice(s.device(Clients))
		if errors.Is(err, syscall.EBUSY) {
			continue
		}
		if err != nil {
			return err
		}
		s.ports, s.spaces = append(s.ports, port), append(s.spaces, nil)
		return nil
	}
	return fmt.Errorf("this machine already has %d benchmark networks", networksMax)
}

// configureDevice assigns a node's IP address to its TUN device and brings the device up. It must
// run in the node's network namespace.
func (s *Switch) configureDevice(ctx context.Context, i int) error {
	address := s.Addr(i).String() + "/24"
	if err := ip(ctx, "address", "add", address, "dev", s.device(i)); err != nil {
		return err
	}
	return ip(ctx, "link", "set", s.device(i), "mtu", fmt.Sprint(mtuBytes), "up")
}

func (s *Switch) device(i int) string { return fmt.Sprintf("throng%dn%d", s.number, i) }

// Namespace returns a node's network namespace, or nil for Clients.
func (s *Switch) Namespace(node int) *Namespace { return s.spaces[node] }

// Addr returns a node's address, in the range that RFC 2544 reserves for benchmarks.
func (s *Switch) Addr(node int) netip.Addr {
	return netip.AddrFrom4([4]byte{198, 18, byte(s.number), byte(node + 1)})
}

// nodesOf returns a packet's source and destination nodes, or false for other traffic.
func (s *Switch) nodesOf(packet []byte) (from, to int, ok bool) {
	const versionAt, sourceAt, targetAt, headBytes = 0, 12, 16, 20
	if len(packet) < headBytes || packet[versionAt]>>4 != 4 {
		return 0, 0, false
	}
	ends := [2]int{}
	for i, at := range []int{sourceAt, targetAt} {
		a := packet[at : at+4]
		node := int(a[3]) - 1
		if a[0] != 198 || a[1] != 18 || a[2] != byte(s.number) || node < 0 || node > s.nodes {
			return 0, 0, false
		}
		ends[i] = node
	}
	return ends[0], ends[1], true
}

func (s *Switch) forward(port int) {
	packet := make([]byte, mtuBytes)
	for {
		n, err := s.ports[port].Read(packet)
		if err != nil {
			return
		}
		if from, to, ok := s.nodesOf(packet[:n]); ok && from == port {
			s.pass(from, to, packet[:n])
		}
	}
}

func (s *Switch) pass(from, to int, packet []byte) {
	f, _ := s.at(from, to)
	switch {
	case f.Cut || f.lost():
		s.dropped.Add(1)
	case f.Delay <= 0 && f.Jitter <= 0:
		s.deliver(to, packet)
	case s.delays.add(to, f.wait(), packet):
		s.delayed.Add(1)
	default:
		s.dropped.Add(1)
	}
}

// deliver writes a packet to a node's TUN device. A failed write counts as a dropped packet.
func (s *Switch) deliver(to int, packet []byte) {
	if _, err := s.ports[to].Write(packet); err != nil {
		s.dropped.Add(1)
		return
	}
	s.passed.Add(1)
}

// Close removes all TUN devices. Each namespace disappears once its processes have exited.
func (s *Switch) Close() error {
	var errs []error
	for _, p := range s.ports {
		errs = append(errs, p.Close())
	}
	s.group.Wait()
	s.delays.stop()
	for _, n := range s.spaces {
		if n != nil {
			errs = append(errs, n.Close())
		}
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("remove a network: %w", err)
	}
	return nil
}

func ip(ctx context.Context, args ...string) error {
	out, err := exec.CommandContext(ctx, "ip", args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("ip %s: %w: %s", strings.Join(args, " "), err,
			strings.TrimSpace(string(out)))
	}
	return nil
}

// HostPort returns the host:port address of a port on a node.
func (s *Switch) HostPort(node, port int) string {
	return net.JoinHostPort(s.Addr(node).String(), fmt.Sprint(port))
}

// waitingMax is the maximum number of queued delayed packets. Further ones are dropped.
const waitingMax = 8192

type delays struct {
	mu    sync.Mutex
	queue []delayedPacket // sorted by due time
	timer *time.Timer     // fires when the first packet is due
}

type delayedPacket struct {
	due   time.Time
	to    int
	bytes []byte
}

// add queues a copy of a packet, and reports whether there was room for it.
func (d *delays) add(to int, wait time.Duration, packet []byte) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.queue) >= waitingMax {
		return false
	}
	due := time.Now().Add(wait)
	at := sort.Search(len(d.queue), func(i int) bool { return d.queue[i].due.After(due) })
	d.queue = slices.Insert(d.queue, at, delayedPacket{due, to, slices.Clone(packet)})
	d.timer.Reset(time.Until(d.queue[0].due))
	return true
}

// flush delivers the packets that are due, in order.
func (d *delays) flush(deliver func(to int, packet []byte)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for ; len(d.queue) > 0; d.queue = d.queue[1:] {
		if wait := time.Until(d.queue[0].due); wait > 0 {
			d.timer.Reset(wait)
			return
		}
		deliver(d.queue[0].to, d.queue[0].bytes)
	}
}

func (d *delays) stop() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.queue = nil
}
