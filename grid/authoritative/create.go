package authoritative

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// errStartLost means that a new match was never stored, or has already ended. Its id must not be
// used again, so the code is one that Ask does not retry.
var errStartLost = &fault.Error{Code: fault.Aborted, Unknown: true,
	Message: "the match's node lost contact with the cluster while it created the match"}

// create initializes the handler of a new match, and stores the match's record in its slot.
func (l *loop) create(params []byte) error {
	if err := l.code.open(); err != nil {
		return err
	}
	l.deadline.pin()
	s, err := l.handler.Init(params)
	if err != nil {
		return err
	}
	l.record.Rate = s.Rate
	l.record.Label = s.Label
	l.keeper.interval = s.Checkpoint
	if l.rules.Durable {
		// Any interval makes it survive a restart.
		l.keeper.interval = cmp.Or(l.keeper.interval, time.Second)
	}
	l.keeper.sent = l.record.Entry
	l.deadline.created = l.host.Clock.Micros()
	l.keeper.last = l.deadline.created
	l.clock.skipTo(l.deadline.created)
	l.offer.mustReport = true
	c := change{record: l.record, seats: l.offer.nextReport()}
	if l.keeper.interval > 0 {
		c.checkpoint, err = l.save()
		if err != nil {
			return err
		}
	}
	if len(c.checkpoint) > checkpointBytesMax { // the first update stores it
		c.checkpoint = nil
		l.keeper.hurry()
		l.keeper.unsaved = true
	}
	return l.storeFirst(&c)
}

// storeFirst stores the record of a new match.
//
// After an unknown outcome, it asks whether the record exists, instead of sending it again. Another
// node may have taken the match over and ended it since, and the slot would then accept the record
// a second time (I13).
func (l *loop) storeFirst(c *change) error {
	_, err := l.host.command(kindStart, c)
	if err != nil && fault.Of(err).Unknown {
		// A claim at the record's own epoch changes nothing, and succeeds only for its owner.
		_, err = l.host.command(kindClaim, &change{record: l.record})
	}
	switch fault.CodeOf(err) {
	case fault.FailedPrecondition: // another leader has stored or claimed the record
		return errElsewhere
	case fault.NotFound:
		return errStartLost
	}
	return err
}
