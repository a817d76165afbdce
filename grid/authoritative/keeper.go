package authoritative

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

// keeper sends the commands that update a running match's record in its slot. At most one of them
// is in flight, and ticks do not wait for it.
type keeper struct {
	l    *loop
	sent directory.Entry // the directory entry last sent to the slot

	hasKicks    bool             // some kicks have not been sent to the slot yet
	sentReasons []session.Ending // whose kicks have been sent; see nextKicks

	interval time.Duration // checkpoint interval, or 0 for no checkpoints
	last     int64         // time of the last checkpoint
	failed   int           // number of failed checkpoints
	missed   int           // how many of them came after the last good one
	unsaved  bool          // the match has changed since its last checkpoint
	storing  bool          // the update in flight has the match's state
	lastTask uint64        // the number of that update's last task

	outcome chan error // result of the update in flight, or nil if there is none
}

// missedMax is how many checkpoints in a row may fail. The stored one is then replaced with one
// that ends the match, because resuming would undo too much.
const missedMax = 2

// update sends the slot any changed directory entry, new kicks and due checkpoint, in the
// background. It does nothing while an earlier update is in flight.
func (k *keeper) update(now int64) {
	l := k.l
	if k.outcome != nil || l.endErr != nil || l.lease.isClaimed() {
		return
	}
	due := now >= k.nextDue()
	if !due && !k.hasNews(now) {
		return
	}
	c := k.nextUpdate()
	k.storing = false
	if due {
		k.last = now
		k.addCheckpoint(c)
	}
	storedIsTooOld := !k.storing && k.missed >= missedMax
	if storedIsTooOld {
		c.checkpoint = l.encodeFailure()
	}
	k.lastTask = c.lastTask
	var gateways []uint32 // that must have the earlier messages before their players are removed
	if len(c.leave) > 0 {
		gateways = slices.Clone(l.output.nodes)
	}
	outcome := make(chan error, 1)
	k.outcome = outcome
	reservations := l.offer.unsaved.take()
	l.host.done.Go(func() {
		l.host.awaitPushes(gateways)
		err := l.host.store(c)
		reservations.answer(err)
		// The result comes before the notice, so that await does not block the loop.
		outcome <- err
		l.inbox.notify(saved)
	})
}

// addCheckpoint adds the match's state to an update, with the tasks that it has asked for.
func (k *keeper) addCheckpoint(c *change) {
	l := k.l
	if k.interval > 0 || l.steps.exist() {
		c.checkpoint = k.nextCheckpoint()
		k.storing = c.checkpoint != nil
		k.unsaved = !k.storing
		if !k.storing && l.tasks.exist() { // the stored state would ask for them again
			l.steps.hasPaidSince = true
			c.checkpoint = l.encodeFailure()
		}
	}
	l.tasks.noteSaved()
	c.taskList = l.tasks.ofSavedState()
}

// nextDue returns when the next checkpoint is due. An update in flight wakes the loop itself.
func (k *keeper) nextDue() int64 {
	switch {
	case k.outcome != nil:
		return math.MaxInt64
	case k.l.tasks.exist():
		return k.last + min(cmp.Or(k.interval, taskDelay), taskDelay).Microseconds()
	case !k.unsaved || k.interval == 0:
		return math.MaxInt64
	}
	return k.last + k.interval.Microseconds()
}

// hurry makes the next checkpoint due at once.
func (k *keeper) hurry() { k.last = 0 }

// hasNews reports whether the match's slot is out of date, apart from the checkpoint.
func (k *keeper) hasNews(now int64) bool {
	return k.sent != k.l.record.Entry || k.hasKicks || k.l.offer.isReportDue(now)
}

// nextUpdate builds the next command to update the match's record, without a checkpoint.
func (k *keeper) nextUpdate() *change {
	c := k.nextVersion()
	c.seats = k.l.offer.nextReport()
	c.leave, c.ending = k.nextKicks()
	return c
}

func (k *keeper) nextVersion() *change {
	k.l.record.version++
	k.sent = k.l.record.Entry
	return &change{record: k.l.record}
}

// resendKicks makes the next updates remove all of the kicked sessions.
func (k *keeper) resendKicks() {
	k.hasKicks = k.l.roster.Kicked() > 0
	k.sentReasons = nil
}

// nextKicks returns the players that the next update removes. An update has one reason for all of
// them, so hasKicks stays set until each reason has had its turn.
func (k *keeper) nextKicks() (leave []Player, why session.Ending) {
	k.hasKicks = false
	if k.l.roster.Kicked() == 0 {
		return nil, why
	}
	for _, m := range k.l.roster.Members(func(m *roster.Member) bool { return m.Kicked }) {
		switch {
		case slices.Contains(k.sentReasons, m.Reason):
		case len(leave) == 0 || m.Reason == why:
			leave = append(leave, playerOfMember(m))
			why = m.Reason
		default:
			k.hasKicks = true
		}
	}
	if k.hasKicks {
		k.sentReasons = append(k.sentReasons, why)
	} else {
		k.sentReasons = nil
	}
	return leave, why
}

// nextCheckpoint returns the checkpoint that is due, or nil if the state cannot be saved.
func (k *keeper) nextCheckpoint() []byte {
	saved, err := k.l.save()
	if err != nil {
		k.noteFailedCheckpoint(err)
		return nil
	}
	return saved
}

func (k *keeper) noteFailedCheckpoint(err error) {
	k.missed++
	k.failed++
	if isLogged(k.failed) || k.l.stopping {
		k.l.log().Error("cannot checkpoint match; it ends if it loses its node",
			"error", err, "times", k.failed)
	}
}

// await waits for the update in flight, if there is one, and handles its result.
func (k *keeper) await() {
	if k.outcome == nil {
		return
	}
	err := <-k.outcome
	k.outcome = nil
	if err == nil {
		k.l.tasks.noteQueued(k.lastTask)
		if k.storing {
			k.missed = 0
		}
		return
	}
	// Recheck that this loop owns the match, and then resend.
	k.l.lease.unconfirmed = true
	k.l.offer.mustReport = true
	k.sent = directory.Entry{}
	k.resendKicks()
	k.unsaved = k.unsaved || k.storing
	if k.storing && fault.CodeOf(err) == fault.ResourceExhausted {
		k.noteFailedCheckpoint(err)
		k.last = k.l.host.Clock.Micros()
	}
}

// storeLast reports whether the match can continue after the node has stopped. If the slot does not
// answer, the previous checkpoint remains, as after a crash.
func (k *keeper) storeLast() bool {
	k.await() // the parts of two checkpoints must not mix
	c := k.nextUpdate()
	c.checkpoint = k.nextCheckpoint()
	if c.checkpoint == nil {
		return false
	}
	c.taskList = k.l.tasks.ofSavedState()
	err := k.l.host.store(c)
	if fault.CodeOf(err) == fault.ResourceExhausted {
		k.noteFailedCheckpoint(err)
		return false
	}
	return true
}

// storeNow replaces the match's checkpoint with one of the handler's latest saved state, and waits
// for that. Its only error is errNotOwner.
func (k *keeper) storeNow(checkpoint []byte) error {
	k.await() // the parts of two checkpoints must not mix
	update := k.nextVersion()
	update.checkpoint = checkpoint
	update.taskList = k.l.tasks.ofSavedState()
	err := k.insist(func() error { return k.l.host.store(new(*update)) })
	if err == nil {
		k.l.tasks.noteQueued(update.lastTask)
	}
	return err
}

// makeRoomForTasks stores the match's tasks if they pile up, as when the disks are full. The match
// would otherwise reach its limit, and end with that error.
func (k *keeper) makeRoomForTasks() {
	if !k.l.tasks.areMany() {
		return
	}
	k.await()
	k.hurry()
	k.update(k.l.host.Clock.Micros())
	k.await()
}

// storeForSignal stores a plain match before it answers a step's signal. That step will not send it
// again, so no crash may undo it.
func (k *keeper) storeForSignal() {
	l := k.l
	isPlain := l.rules.Defined && !l.rules.Durable && k.interval > 0
	hasFinished := errors.Is(l.endErr, ErrOver) && l.steps.current == nil
	hasState := l.endErr == nil || hasFinished
	if !isPlain || !hasState {
		return
	}
	saved := k.nextCheckpoint()
	if saved != nil && k.storeNow(saved) != nil {
		l.lease.noteClaim() // the next host asks for the state, which has the signal
	}
}

// appendNow is like storeNow, but adds to the checkpoint. Without data, it only checks the owner.
func (k *keeper) appendNow(data []byte) error {
	r := &k.l.record
	for {
		size := min(len(data), partBytesMax)
		r.version++
		c := partCommand{key: match.Key(r.ID), host: r.host, epoch: r.epoch, version: r.version,
			data: data[:size]}
		err := k.insist(func() error {
			_, err := k.l.host.repeat(r.ID, kindAppend, c.Codec().Append(nil, c))
			return err
		})
		data = data[size:]
		if err != nil || len(data) == 0 {
			return err
		}
	}
}

// insist repeats a command while the cluster has no room for it.
func (k *keeper) insist(command func() error) error {
	l := k.l
	for times := 1; ; times++ {
		err := command()
		if err == nil {
			return nil
		}
		isFull := fault.CodeOf(err) == fault.ResourceExhausted
		if !isFull || !l.lease.waitAsLeader(max(retryDelay, fault.Of(err).Retry)) {
			return l.lease.giveUp()
		}
		if isLogged(times) {
			l.log().Error("a match waits until its state can be stored", "error", err)
		}
	}
}
