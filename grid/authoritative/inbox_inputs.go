package authoritative

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// inputs is a queue of player messages. It holds the encoded DataEvents back to back.
type inputs struct {
	events   []byte
	arrivals []arrival
}

// arrival says when an input has come, in µs, and from which node.
type arrival struct {
	at   int64
	from uint32
}

type queuedInput struct {
	Input
	arrival arrival
}

func (s *inputs) add(event []byte, came arrival) {
	s.events = append(s.events, event...)
	s.arrivals = append(s.arrivals, came)
}

// all yields each input together with its encoded bytes.
func (s *inputs) all(yield func(queuedInput, []byte) bool) {
	in := pack.NewCursor(s.events)
	for _, came := range s.arrivals {
		from := in.Offset()
		e, _ := match.DecodeDataEvent(&in) // cannot fail: the event was validated on arrival
		if !yield(queuedInput{Input{e, came.at}, came}, s.events[from:in.Offset()]) {
			return
		}
	}
}

// queueing is the result of inbox.add.
type queueing uint8

const (
	isQueued queueing = iota
	queueIsFull
	matchHasMoved
)

// add queues a copy of an event for the next tick. Each session has its own quota, so by default it
// would take dozens of flooding sessions to make other players lose data.
func (b *inbox) add(from grid.SessionID, event []byte, came arrival) queueing {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.hasMoved {
		return matchHasMoved
	}
	if b.wakesForInputs && len(b.inputs.arrivals) == 0 {
		defer b.wakeUp()
	}
	if !b.put(from, event, came) {
		return queueIsFull
	}
	return isQueued
}

func (b *inbox) setWakesForInputs(wakes bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.wakesForInputs = wakes
}

func (b *inbox) setSpectator(s grid.SessionID, is bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !is {
		delete(b.spectators, s)
		return
	}
	if b.spectators == nil {
		b.spectators = make(map[grid.SessionID]bool)
	}
	b.spectators[s] = true
}

// noteDelay raises the quotas until the next tick.
func (b *inbox) noteDelay() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isDelayed = true
}

func (b *inbox) hasInputs() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.inputs.arrivals) > 0
}

// queued describes one session's waiting inputs.
type queued struct {
	grid.Size     // Bytes counts only the ordinary ones
	large     int // the bytes of the others
}

// largeEventBytes is above the size of any event with up to match.DataBytesMax bytes of data.
const largeEventBytes = match.DataBytesMax + 1<<10

const (
	// A session may queue no further large message once it has largeBytesPerSession. As with
	// PlayerBytesMax, it thus takes about 32 sessions to fill a match's queue.
	largeBytesPerSession = LargeInputBytesMax / 32
	// sessionBytesCeiling limits a session's quota, which grows with Options.InputsMax. Otherwise
	// one session could fill the queue.
	sessionBytesCeiling = InputBytesMax / 4
	// delayedFactor raises a session's quota while its match cannot tick.
	delayedFactor = 8
	// A spectator only reports its frames, and must not take the players' room.
	spectatorInputsMax     = 32
	spectatorEventBytesMax = 1 << 10
)

// put queues an event, or returns false if the queue has no room. The caller must hold mu.
func (b *inbox) put(from grid.SessionID, event []byte, came arrival) bool {
	if b.reserve(from, event) {
		b.inputs.add(event, came)
		return true
	}
	if b.overflows == nil {
		b.overflows = make(map[grid.SessionID]int)
	}
	b.overflows[from]++
	return false
}

func (b *inbox) takeOverflows() map[grid.SessionID]int {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := b.overflows
	b.overflows = nil
	return all
}

// reserve counts an event against the quotas, unless it exceeds one. The caller must hold mu.
func (b *inbox) reserve(from grid.SessionID, event []byte) bool {
	own := b.counts[from]
	own.Count++
	exceedsSpectatorQuota := own.Count > spectatorInputsMax || len(event) > spectatorEventBytesMax
	if exceedsSpectatorQuota && b.spectators[from] {
		return false
	}
	large := b.large
	// Large messages have their own quota, so that they do not displace ordinary ones.
	if len(event) > largeEventBytes {
		if own.large >= largeBytesPerSession {
			return false
		}
		large += len(event)
		own.large += len(event)
	} else {
		own.Bytes += int64(len(event))
	}
	countMax := b.countMax
	if b.isDelayed {
		countMax *= delayedFactor
	}
	quota := min(PlayerBytesMax*max(1, b.countMax/InputsPerPlayerMax), sessionBytesCeiling)
	ordinary := len(b.inputs.events) + len(event) - large
	sessionIsFull := own.Count > countMax || own.Bytes > quota
	matchIsFull := large > LargeInputBytesMax || ordinary > InputBytesMax
	if sessionIsFull || matchIsFull {
		return false
	}
	b.large = large
	if b.counts == nil {
		b.counts = make(map[grid.SessionID]queued)
	}
	b.counts[from] = own
	return true
}

// replace returns the queued inputs, and starts another queue. The caller must hold mu.
func (b *inbox) replace(empty inputs) inputs {
	all := b.inputs
	b.inputs = empty
	b.large = 0
	clear(b.counts)
	return all
}

// swap removes and returns the queued inputs. Its argument holds the previous tick's inputs, whose
// buffers are reused for the new queue.
func (b *inbox) swap(before inputs) inputs {
	// Reuse saves an allocation in each tick, but a burst must not leave every match a large
	// buffer.
	const keptBytesMax = 16 << 10
	if cap(before.events) > keptBytesMax {
		before = inputs{}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isDelayed = false
	return b.replace(inputs{before.events[:0], before.arrivals[:0]})
}

// putBack requeues inputs for the next tick, ahead of any newer ones. It returns the number of
// inputs that no longer fit.
func (b *inbox) putBack(early inputs) (dropped uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	since := b.replace(inputs{})
	for _, part := range []inputs{early, since} {
		for in, event := range part.all {
			if !b.put(in.Session, event, in.arrival) {
				dropped++
			}
		}
	}
	return dropped
}

// removeIf takes the inputs for which a function returns true. The caller must hold mu.
func (b *inbox) removeIf(take func(came arrival, event []byte) bool) {
	all := b.replace(inputs{})
	for in, event := range all.all {
		if !take(in.arrival, event) {
			b.put(in.Session, event, in.arrival) // it has had room before
		}
	}
}

// takeOldest removes inputs from the front of the queue, up to a total size.
func (b *inbox) takeOldest(room int) (taken []carriedInput) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.removeIf(func(came arrival, event []byte) bool {
		room -= len(event) + carriedOverhead
		if room < 0 {
			return false
		}
		taken = append(taken, carriedInput{event, came.at, came.from})
		return true
	})
	return taken
}

// dropBefore removes the inputs that have arrived before a time, and returns their number.
func (b *inbox) dropBefore(at int64) (dropped uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.removeIf(func(came arrival, _ []byte) bool {
		if came.at >= at {
			return false
		}
		dropped++
		return true
	})
	return dropped
}

// giveBack returns the queued inputs that have come from one node.
func (b *inbox) giveBack(node uint32, returner *batch) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.removeIf(func(came arrival, event []byte) bool {
		if came.from != node {
			return false
		}
		returner.add(node, event)
		return true
	})
	returner.flush()
}

// evacuate returns all queued inputs, and takes no more. It holds mu until they have been sent, so
// that no later one is returned before them.
func (b *inbox) evacuate(returner *batch) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.hasMoved = true
	all := b.replace(inputs{})
	for in, event := range all.all {
		returner.add(in.arrival.from, event)
	}
	returner.flush()
	// Only now, or a recall could lift the fence and be answered before the inputs are sent.
	for in := range all.all {
		returner.host.noteReturned(in.ID, in.arrival.from)
	}
}
