package leaderboard

import (
	"math"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
)

// setDetail stores a record's optional fields, increments the record's write count and sets its
// update time. It returns the change in memory use. The period must not be shared with a snapshot
// clone.
func (p *period) setDetail(o ranking.Ordinal, d ranking.Detail, stamp int64) int {
	d.Updated, d.Writes = secondsOf(stamp), min(d.Writes+1, math.MaxInt32)
	return p.replaceDetail(o, d)
}

// isNamed reports whether a record already stores the given username and display name.
func (p *period) isNamed(o ranking.Ordinal, names grid.Names) bool {
	d := p.set.Detail(o)
	return d != nil && d.Names == names
}

// setNames stores the owner's username and display name in a record, and returns the change in
// memory use. The period must not be shared with a snapshot clone.
func (p *period) setNames(o ranking.Ordinal, names grid.Names) int {
	var d ranking.Detail
	if was := p.set.Detail(o); was != nil {
		d = *was
	}
	d.Names = names.Clone()
	return p.replaceDetail(o, d)
}

func (p *period) replaceDetail(o ranking.Ordinal, d ranking.Detail) int {
	was := bytesOf(p.set.Detail(o))
	p.set.SetDetail(o, d)
	grown := bytesOf(p.set.Detail(o)) - was
	p.extraBytes += grown
	return grown
}

// move changes a record's score for a submit, and updates the timestamp that breaks ties. The
// period must not be shared with a snapshot clone.
func (p *period) move(t *grid.Turn, o ranking.Ordinal, score, sub int64) {
	tie := t.Stamp
	if d := p.set.Detail(o); d != nil && d.HasTimes() {
		p.setDetail(o, *d, t.Stamp)
		if t.FeatureLevel < submitRecordLevel {
			tie = p.set.At(o).Stamp // a written record kept breaking ties by owner id
		}
	}
	p.set.Move(o, score, sub, tie)
}

// remove deletes a record, and returns how many bytes its optional fields and metadata used. The
// period must not be shared with a snapshot clone.
func (p *period) remove(o ranking.Ordinal) int {
	freed := bytesOf(p.set.Detail(o))
	p.extraBytes -= freed
	owner := p.set.At(o).Owner
	p.set.Delete(o)
	return freed + p.dropMetadata(&owner)
}

// detail returns the record's optional fields as a ranking.Detail, or nil if it has none.
func (r *Record) detail() *ranking.Detail {
	if r.Writes == 0 && r.Username == "" && r.ExtraAttempts == 0 {
		return nil
	}
	return &ranking.Detail{Names: r.Names, Created: uint32(r.Created),
		Updated: secondsOf(r.Stamp), Writes: uint32(r.Writes), Extra: int32(r.ExtraAttempts)}
}

// bytesOf estimates the memory use of a record's optional fields. d may be nil.
func bytesOf(d *ranking.Detail) int {
	if d == nil {
		return 0
	}
	return detailBytes + len(d.Username) + len(d.DisplayName)
}

// secondsOf converts a logical time to Unix seconds, saturating in the year 2106.
func secondsOf(stamp int64) uint32 {
	return uint32(min(max(stamp/second, 0), math.MaxUint32))
}

// note is the metadata of one record. It is stored separately, so that records without metadata use
// no extra memory.
type note struct {
	owner grid.ID
	text  string
}

func (n note) before(o note) bool { return string(n.owner[:]) < string(o.owner[:]) }

// note returns the metadata of an owner's record, or "".
func (p *period) note(owner *grid.ID) string {
	if p.notes == nil {
		return ""
	}
	n, _ := p.notes.Get(note{owner: *owner})
	return n.text
}

// setMetadata sets the metadata of an owner's record, and returns the change in memory use. The
// period must not be shared with a snapshot clone.
func (p *period) setMetadata(owner *grid.ID, text string) int {
	if p.notes == nil {
		p.notes = btree.NewBTreeGOptions(note.before, btree.Options{NoLocks: true})
	}
	grown := len(text)
	if old, there := p.notes.Set(note{*owner, strings.Clone(text)}); there {
		grown -= len(old.text)
	} else {
		grown += noteBytes
	}
	p.extraBytes += grown
	if p.set == nil { // the period is being decoded
		return grown
	}
	if o, found := p.set.Find(owner); found {
		p.set.Touch(o)
	}
	return grown
}

// dropMetadata deletes the metadata of an owner's record, and returns the bytes freed. The period
// must not be shared with a snapshot clone.
func (p *period) dropMetadata(owner *grid.ID) int {
	if p.notes == nil {
		return 0
	}
	old, there := p.notes.Delete(note{owner: *owner})
	if !there {
		return 0
	}
	p.extraBytes -= noteBytes + len(old.text)
	return noteBytes + len(old.text)
}
