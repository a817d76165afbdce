package migrate

import (
	"time"

	"github.com/thronggrid/throng/shard"
)

const (
	// A batch ignores the rate once a slot has buffered hurryBytes of changes. The rest of the
	// buffer must last until the copy ends.
	hurryBytes = shard.ChangesBytesMax / 8

	// inFlightMax is the approximate limit on a batch's bytes in flight. Client writes to the
	// target queue behind them. A batch that hurries has the larger limit.
	inFlightMax        = 128 << 10
	hurriedInFlightMax = 4 << 20
	// Parts leave as soon as flushBytes are buffered, so that they do not arrive in bursts.
	flushBytes = 16 << 10
)

// pace blocks until a part of the given size may be sent. It fails if the move was canceled or must
// restart.
func (b *batch) pace(x shard.Move, bytes int) error {
	if b.urgent {
		return nil
	}
	if b.unconfirmed+bytes > b.window() {
		if err := b.wait(0); err != nil {
			return err
		}
		b.unconfirmed = 0
	}
	b.unconfirmed += bytes
	return b.throttle(x, bytes)
}

// paySmallSlots applies the rate limit to what the batch's copy lacks of slotBytesMin for each
// slot. An operator's rate counts only data.
func (b *batch) paySmallSlots() error {
	missing := len(b.moves)*slotBytesMin - b.partBytes
	if missing <= 0 || b.Host.Table().Pace().Rate != 0 {
		return nil
	}
	if err := b.throttle(b.moves[0], missing); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.speed.bytes += float64(missing)
	return nil
}

// window returns the limit on the batch's bytes in flight.
func (b *batch) window() int {
	if b.hurries {
		return hurriedInFlightMax
	}
	return inFlightMax
}

// throttle applies the rate limit.
func (b *batch) throttle(x shard.Move, bytes int) error {
	for b.ctx.Err() == nil {
		t := b.Host.Table()
		if at, is := t.Migration(x.Slot); !is || at.Epoch != x.Epoch {
			return errCancelled
		}
		if err := b.checkBuffers(); err != nil {
			return err
		}
		if b.hurries {
			return nil
		}
		wait := b.debt(bytes, b.rate(t))
		if wait == 0 {
			return nil
		}
		b.sleep(min(wait, pause)) // recheck periodically, because the rate can change
	}
	return b.ctx.Err()
}

// checkBuffers makes the batch hurry if a buffer of changes is filling up. It fails if one has
// overflowed, because the rest of the copy would be useless.
func (b *batch) checkBuffers() error {
	if b.state == nil {
		return nil // the files are sent before any change is recorded
	}
	buffered, err := b.state.Buffered(b.moves)
	if buffered >= hurryBytes && !b.hurries {
		b.hurries = true
		b.Logger.Info("a moving slot changes quickly; copying it without the rate limit",
			"shard", b.from, "buffered_bytes", buffered)
	}
	return err
}

// debt implements the rate limit, given in bytes per second. If the bytes may be sent now, it
// counts them and returns 0. Otherwise it returns how long to wait.
func (m *Mover) debt(bytes int, rate float64) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.Clock.Micros()
	m.owed -= rate * float64(now-m.paid) / 1e6
	m.paid = now
	if m.owed > 0 {
		// The extra µs keeps a tiny debt from rounding to 0, which would mean "send now".
		return time.Duration(min(m.owed/rate, 1)*1e9) + time.Microsecond
	}
	m.owed = float64(bytes)
	m.pacer.sent += bytes
	return 0
}
