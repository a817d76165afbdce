package wal

import "slices"

// announcer counts the entries that a Raft group is about to store (see Log.Announce). The
// committer's lock guards it.
type announcer struct {
	coming int  // entries announced and not yet stored
	inOpen bool // the group has joined the batch that will be committed next
	listed bool // this announcer is in the committer.mu.announced list
}

// announce records that the group will soon store an entry.
func (c *committer) announce(a *announcer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a.coming++
	if a.coming == 1 && !a.inOpen {
		c.mu.awaited++
	}
	if !a.listed {
		a.listed = true
		c.mu.announced = append(c.mu.announced, a)
	}
}

// retract records that a Raft group will not store an entry that it promised with Log.Announce.
func (c *committer) retract(a *announcer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if a.coming == 0 {
		return // the announcement has already timed out; see committer.gather
	}
	a.coming--
	if a.coming == 0 && !a.inOpen {
		c.mu.awaited--
		c.changed.Broadcast()
	}
}

// join adds a Raft group to the batch that will be committed next.
func (c *committer) join(r *groupCommit, a *announcer, entries int) {
	r.callers++
	c.mu.counts.Entries += uint64(entries)
	if !a.inOpen {
		if a.coming > 0 {
			c.mu.awaited--
		}
		a.inOpen = true
		r.members = append(r.members, a)
	}
	a.coming = max(0, a.coming-entries)
}

// gather delays a commit by up to GatherWait, so that entries promised with Log.Announce can share
// its fsync. If an entry does not arrive in time, its announcement is discarded, so that a failed
// Raft proposal delays only one commit. An entry that arrives late joins a later commit.
func (c *committer) gather(r *groupCommit) {
	if c.mu.awaited == 0 || c.wait <= 0 || r.err != nil {
		return
	}
	r.gathered = true
	c.mu.gathering, c.mu.late = true, false
	if c.mu.timer == nil {
		c.mu.timer = c.clock.AfterFunc(c.wait, c.giveUp)
	} else {
		c.mu.timer.Reset(c.wait)
	}
	for c.mu.open == r && c.mu.awaited > 0 && !c.mu.late {
		c.changed.Wait()
	}
}

// endGather stops waiting for announced entries.
func (c *committer) endGather() {
	c.mu.timer.Stop()
	c.mu.gathering = false
	if c.mu.awaited > 0 {
		c.forgetAbsent()
	}
}

func (c *committer) forgetAbsent() {
	c.mu.announced = slices.DeleteFunc(c.mu.announced, func(a *announcer) bool {
		if !a.inOpen {
			c.mu.counts.Forgotten += uint64(a.coming)
			a.coming = 0
		}
		a.listed = a.coming > 0
		return !a.listed
	})
	c.mu.awaited = 0
}

// giveUp ends the wait for announced entries when GatherWait expires. A timer that fires late may
// end the next commit's wait early, which at worst costs an extra fsync.
func (c *committer) giveUp() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.gathering {
		c.mu.late = true
		c.changed.Broadcast()
	}
}
