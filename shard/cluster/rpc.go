package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

var errNoLeader = &fault.Error{Code: fault.Unavailable, Retry: 500 * time.Millisecond,
	Message: "the meta group has no leader known to this node: is a majority of the nodes running?"}

// leader returns the last known leader of the meta group, or 0 if unknown.
func (n *Node) leader() uint32 {
	if l := n.host.Leader(host.MetaGroup); l != 0 {
		return l
	}
	return n.leaderHint.Load()
}

// ask sends a message to the meta leader. The callback runs once, possibly on the calling
// goroutine, and must not block. Only one node is tried. If that node fails, the next call tries
// another.
func (n *Node) ask(body []byte, done func(body []byte, err error)) {
	to := n.leader()
	if to == 0 {
		to = n.nextPeer()
	}
	if to == 0 {
		done(nil, errNoLeader)
		return
	}
	n.call(to, body, func(answer []byte, err error) {
		if err != nil {
			n.leaderHint.Store(0)
			done(nil, err)
			return
		}
		n.readAnswer(answer, done)
	})
}

// call sends a message to a node, which may be this node. The callback receives the reply once, on
// any goroutine.
func (n *Node) call(to uint32, body []byte, done peer.Done) {
	if to == n.self.number {
		n.take(n.host.Origin(), body, func(answer []byte) { done(answer, nil) })
		return
	}
	n.peers.Call(to, peer.Members, body, done)
}

// collect queries several nodes concurrently. It calls ask to send request i, for each i below
// nodes, and passes the replies to take, one at a time. Element i of the result is an error if
// request i failed or timed out.
func (n *Node) collect(
	ctx context.Context, nodes int, timeout time.Duration, ask func(i int, answered peer.Done),
	take func(i int, body []byte) error,
) []error {
	type answer struct {
		i    int
		body []byte
		err  error
	}
	answers := make(chan answer, nodes)
	errs := make([]error, nodes)
	for i := range nodes {
		errs[i] = fault.New(fault.Unavailable, "it does not answer")
		ask(i, func(said []byte, err error) {
			a := answer{i: i, err: err}
			if err == nil {
				a.body, _, _, a.err = answerOf(slices.Clone(said))
			}
			answers <- a
		})
	}
	late := n.after(timeout)
	defer late.stop()
	for range nodes {
		select {
		case a := <-answers:
			if a.err == nil {
				a.err = take(a.i, a.body)
			}
			errs[a.i] = a.err
		case <-late.c:
			return errs
		case <-ctx.Done():
			return errs
		}
	}
	return errs
}

// nextPeer picks a node round-robin, including this node. It returns 0 if the peer list is not set
// yet.
func (n *Node) nextPeer() uint32 {
	others := n.others.Load()
	if others == nil {
		return 0
	}
	at := int(n.turn.Add(1)) % (len(*others) + 1)
	if at == len(*others) {
		return n.self.number
	}
	return (*others)[at].Number
}

// readAnswer decodes a reply for the callback. On a redirect it remembers the meta leader and
// reports errNoLeader.
func (n *Node) readAnswer(answer []byte, done func(body []byte, err error)) {
	body, leader, again, err := answerOf(answer)
	if again {
		n.leaderHint.Store(leader.Number)
		n.noteLeader(leader)
		err = errNoLeader
	}
	done(body, err)
}

// noteLeader adds the meta leader's address to the peers if it is not known yet.
func (n *Node) noteLeader(leader peer.Node) {
	others := n.others.Load()
	known := func(o peer.Node) bool { return o.Number == leader.Number }
	if leader.Address == "" {
		return
	}
	if others != nil && slices.ContainsFunc(*others, known) {
		return
	}
	// Dropping the address is safe, since the next redirect repeats it.
	chans.TrySend(n.discovered, []peer.Node{leader})
}

// propose has the meta leader propose a command.
func (n *Node) propose(c meta.Command, done func(reply []byte, err error)) {
	n.ask(encode(&proposeRequest{c.Kind(), c.Append(nil)}), done)
}

// isPermanent reports whether err is a permanent rejection that a retry cannot fix.
func isPermanent(err error) bool {
	var f *fault.Error
	if !errors.As(err, &f) {
		return false
	}
	invitesRetry := f.Retry != 0 || f.Unknown
	isTemporary := f.Code == fault.Unavailable || f.Code == fault.ResourceExhausted
	return !invitesRetry && !isTemporary
}

// deadline is a timer that closes c when it expires.
type deadline struct {
	c     chan struct{}
	timer clock.Timer
}

// after returns a deadline that expires after d.
func (n *Node) after(d time.Duration) deadline {
	c := make(chan struct{})
	return deadline{c, n.clock.AfterFunc(d, func() { close(c) })}
}

// stop cancels the deadline, which may be the zero value.
func (d deadline) stop() {
	if d.timer != nil {
		d.timer.Stop()
	}
}

// stopContext is a context that is done when a channel is closed.
type stopContext struct {
	context.Context
	stop <-chan struct{}
}

func (c stopContext) Done() <-chan struct{} { return c.stop }

func (c stopContext) Err() error {
	if chans.Closed(c.stop) {
		return context.Canceled
	}
	return nil
}

// untilStop returns a context that is done when the node is closed.
func (n *Node) untilStop() context.Context { return stopContext{context.Background(), n.stop} }
