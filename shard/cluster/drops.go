package cluster

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/files"
)

// A replica that was removed from its shard may have the last intact copy of a closed period. It is
// therefore kept, and serves repairs, until the voters can read everything that it can.

// dropPause is the delay before the voters are asked again. Meanwhile the replica uses memory.
const dropPause = 2 * time.Second

type dropState int

const (
	dropUnchecked dropState = iota
	dropChecking
	dropAllowed
)

// drops holds the state of each removed replica's check. It is safe for concurrent use.
type drops struct {
	mu     sync.Mutex
	states map[int]dropState
	logged map[int]bool // the wait has been logged
}

// advance returns a replica's state, and then moves it on, unless a check is running.
func (d *drops) advance(group int) dropState {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.states == nil {
		d.states = map[int]dropState{}
		d.logged = map[int]bool{}
	}
	state := d.states[group]
	switch state {
	case dropUnchecked:
		d.states[group] = dropChecking
	case dropAllowed:
		delete(d.states, group)
	}
	return state
}

// finish records a check's result, unless the check is outdated.
func (d *drops) finish(group int, state dropState) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.states[group] == dropChecking {
		d.states[group] = state
	}
}

func (d *drops) forget(group int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.states, group)
	delete(d.logged, group)
}

func (d *drops) isFirstWait(group int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	was := d.logged[group]
	d.logged[group] = true
	return !was
}

// mayDrop reports whether a removed replica can be deleted. It does not wait for other nodes, but
// wakes Node.follow when they have answered.
func (n *Node) mayDrop(group int, voters []uint32) bool {
	state := n.drops.advance(group)
	if state == dropUnchecked {
		n.running.Go(func() { n.checkDrop(group, voters) })
	}
	return state == dropAllowed
}

func (n *Node) checkDrop(group int, voters []uint32) {
	defer n.kick()
	err := n.checkRedundant(group, voters)
	if err == nil {
		n.drops.finish(group, dropAllowed)
		return
	}
	if errors.Is(err, files.ErrLastCopy) && n.drops.isFirstWait(group) {
		n.log.Warn("keeping a removed replica until the voters can read its closed periods",
			"shard", group, "reason", err)
	}
	clock.Wait(n.clock, dropPause, n.stop)
	n.drops.finish(group, dropUnchecked)
}

// checkRedundant asks every voter, since one may not have noticed its own damage yet. It does not
// wait for voters that are down, as long as one answers.
func (n *Node) checkRedundant(group int, voters []uint32) error {
	answered := false
	for _, voter := range voters {
		err := n.host.Files().CheckRedundant(group, voter)
		if errors.Is(err, files.ErrLastCopy) {
			return fmt.Errorf("node %d: %w", voter, err)
		}
		answered = answered || err == nil
	}
	if !answered {
		return errors.New("no voter has answered")
	}
	return nil
}
