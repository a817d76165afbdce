package slot

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/pack"
)

// featureSet has one bit for each index in features.All.
type featureSet uint64

const allFeatures = ^featureSet(0)

// linked holds the features that any other feature can change through grid.Turn.
var linked = featureSet(1<<usersAt | 1<<sessionsAt | 1<<partiesAt | 1<<ticketsAt | 1<<hostedAt)

// versions lets a checkpoint skip the features that have not changed. Features need not report
// their changes: each one that a command could have modified gets a new version.
//
// Versions are not replicated or stored. A restored or migrated slot gets a new pack.Identity, so
// none of its versions equals an earlier one.
type versions struct {
	owner   *pack.Identity
	latest  uint64     // the whole slot's version, which is the highest assigned
	numbers []uint64   // version of each feature; immutable, because clones share it
	stamp   int64      // the slot's logical time when latest was assigned
	touched featureSet // features that may have changed since latest was assigned
}

// touch records which features a command may change. Call it before executing the command.
func (s *Slot) touch(kind grid.Kind) {
	v := &s.versions
	switch at := places[kind>>8]; {
	case at != 0:
		v.touched |= 1<<(at-1) | linked
	case kind == KindDue:
		for _, i := range timed {
			if s.at(i).(grid.TimedState).Due() <= s.stamp {
				v.touched |= 1<<i | linked
			}
		}
	case kind == KindDeliver: // touch is called for each delivered message instead
	case kind == KindAcknowledged, kind == KindSettle: // these change only the outbox
	case kind == kindForgetSteps, kind == call.KindRemember: // and these only the request ids
	default:
		v.touched = allFeatures
	}
}

// advance assigns new versions to everything that may have changed, given the slot's logical time.
func (v *versions) advance(stamp int64) {
	if v.owner == nil {
		v.owner, v.touched = new(pack.Identity), allFeatures
	} else if stamp == v.stamp {
		return
	}
	numbers := make([]uint64, len(features.All))
	copy(numbers, v.numbers)
	for i := range numbers {
		if v.touched&(1<<i) != 0 {
			v.latest++
			numbers[i] = v.latest
		}
	}
	v.latest++
	v.numbers, v.stamp, v.touched = numbers, stamp, 0
}

// Version identifies the content of a clone: clones with equal versions encode to equal bytes.
// It returns zero for a slot that has changed since it was last cloned.
func (s *Slot) Version() pack.Version {
	if s.stamp != s.versions.stamp {
		return pack.Version{}
	}
	return pack.Version{Owner: s.versions.owner, Number: s.versions.latest}
}

// encodeFeature writes the state of feature i as a section.
func (s *Slot) encodeFeature(e *pack.Encoder, i int) {
	v := s.Version()
	if v.Owner != nil {
		v.Number = s.versions.numbers[i]
	}
	e.Section(v, func() { s.at(i).Encode(e) })
}
