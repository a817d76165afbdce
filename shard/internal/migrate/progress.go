package migrate

import (
	"maps"
	"math"
	"time"
)

// speedMemory is about how far back the speed of a migration is averaged. A longer time gives a
// steadier estimate, which follows a change of the rate later.
const speedMemory = 15 * time.Second

// Progress describes the slots that one node has yet to send. Sizes come from slot.Slot.Bytes.
type Progress struct {
	Shards []int   // the shards that the node leads
	Bytes  int64   // size of their data that is still to be copied
	Speed  float64 // how many of those bytes it expects to copy per second, or 0 if unknown
}

// Progress returns this node's part of the running reshard. It visits each pending slot.
func (m *Mover) Progress() (p Progress) {
	t := m.Host.Table()
	if t == nil {
		return p
	}
	led := m.led(t)
	for number, state := range led {
		if state != nil {
			p.Shards = append(p.Shards, number)
		}
	}
	// The batches must not wait for this lock while the slots are measured.
	m.mu.Lock()
	copied := maps.Clone(m.copied)
	p.Speed = m.speed.perSecond()
	m.mu.Unlock()
	var slots int64
	for _, x := range t.Migrations() {
		if state := led[t.Shard(x.Slot)]; state != nil {
			p.Bytes += max(0, state.SlotBytes(x.Slot)-copied[x.Slot])
			slots++
		}
	}
	// The measured speed includes what small slots count as, so the rest must include that too.
	if least := slots * slotBytesMin; t.Pace().Rate == 0 && p.Bytes < least {
		p.Speed *= float64(p.Bytes) / float64(least)
	}
	return p
}

// noteCopied counts a part of a slot's copy as sent. The encoded size differs from the slot's
// size, so at most that size is counted.
func (m *Mover) noteCopied(x *leaving, bytes int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	bytes = min(bytes, x.size-m.copied[x.Slot])
	m.copied[x.Slot] += bytes
	m.speed.bytes += float64(bytes)
}

// speed is a moving average: bytes and seconds are sums in which the past fades.
type speed struct {
	bytes   float64
	seconds float64
	updated int64 // in µs, or 0 before the first update
}

func (s *speed) update(now int64) {
	if s.updated != 0 {
		passed := float64(now-s.updated) / 1e6
		kept := math.Exp(-passed / speedMemory.Seconds())
		s.bytes *= kept
		s.seconds = (s.seconds + passed) * kept
	}
	s.updated = now
}

func (s *speed) perSecond() float64 {
	if s.seconds <= 0 {
		return 0
	}
	return s.bytes / s.seconds
}
