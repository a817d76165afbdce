package ranking

import "github.com/thronggrid/throng/grid"

// RecordsMax is how many records a set can hold.
const RecordsMax = 1 << 27

// Record is an owner's entry in a set, and also its sort key.
type Record struct {
	Owner grid.ID
	Score int64
	Sub   int64
	Stamp int64
}

// Detail holds a record's optional fields. It takes about 56 bytes, plus the text of the username
// and display name.
type Detail struct {
	grid.Names        // the owner's username and display name
	Created    uint32 // in Unix seconds
	Updated    uint32 // in Unix seconds
	Writes     uint32 // the number of writes, or 0 if they are not counted
	Extra      int32  // extra tournament attempts granted to the owner
}

// HasTimes reports whether Created and Updated are set.
func (d *Detail) HasTimes() bool { return d.Writes > 0 || d.Created > 0 }

func (d *Detail) isNone() bool { return !d.HasTimes() && d.Username == "" && d.Extra == 0 }

// Line is a record together with its optional fields.
type Line struct {
	Record
	Detail *Detail // nil if the record has no optional fields; valid until the set changes
}

// Before reports whether r ranks before o.
func (r *Record) Before(o *Record) bool {
	if r.Score != o.Score {
		return r.Score < o.Score
	}
	return r.tie().before(o.tie())
}

// HighOwnersFirst is a special Stamp. Records that have it and are otherwise equal sort by
// descending owner, instead of ascending.
const HighOwnersFirst = 1<<62 - 1

// tie holds the fields that order records with equal scores.
type tie struct {
	sub, stamp int64
	owner      grid.ID
}

func (r *Record) tie() *tie { return &tie{r.Sub, r.Stamp, r.Owner} }

func (t *tie) before(o *tie) bool {
	if t.sub != o.sub {
		return t.sub < o.sub
	}
	if t.stamp != o.stamp {
		return t.stamp < o.stamp
	}
	if t.stamp == HighOwnersFirst {
		t, o = o, t
	}
	return string(t.owner[:]) < string(o.owner[:])
}
