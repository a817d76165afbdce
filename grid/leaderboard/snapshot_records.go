package leaderboard

import (
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// A period's records are encoded in rank order. From feature level 6, two other forms can take
// their place. Each starts with its number:
//
//	formChanges    only in checkpoints: the records of an earlier time, then for each later
//	               checkpoint true, the ids of removed owners and the changed records, then nil
//	formReference  only in a replica's own snapshots:
//	               [segment's name, size, time, offset and size of its table, bytes of metadata
//	               and details, edited chunks], then for each edited chunk [number, removed,
//	               added], the removed owners' ids, and [place, record] for each added record
//
// A gap has a third form in every encoding, since its records cannot be read. Below level 7, a
// replica keeps it out of its own snapshots (see shard.Machine.RemoveGaps):
//
//	formGap        the values of formReference, a gapHead, the hidden records, and then
//	               [logical time for ordering, logical time, level, kind, body] for each change
const (
	formChanges   = 1
	formReference = 2
	formGap       = 3

	referenceFields = 7
	editsFields     = 3
)

// sectionBytesMin is the size from which a checkpoint remembers a period by itself.
const sectionBytesMin = 16 << 10

func (x *board) encodeRecords(e *pack.Encoder, p *period) {
	switch {
	case p.gap != nil:
		encodeReference(e, p, formGap)
		p.gap.encode(e)
	case p.isOnDisk() && e.Refer != nil:
		encodeReference(e, p, formReference)
	case p.sealed != nil:
		e.Section(pack.Version{Owner: p.sealed.identity}, func() { e.Fail(p.sealed.encode(e)) })
	case e.Extends() && p.len() >= ranking.JournalRecordsMin:
		x.encodeByChanges(e, p)
	case p.bytes() >= sectionBytesMin:
		e.Section(p.set.Version(), func() { x.encodeSet(e, p) })
	default:
		x.encodeSet(e, p)
	}
}

func (x *board) encodeSet(e *pack.Encoder, p *period) {
	var records [batch]ranking.Line
	for from := 0; from < p.set.Len() && e.Err() == nil; from += batch {
		for i := range records[:p.set.Read(from, records[:])] {
			r := &records[i]
			e.End(x.appendRow(e.Begin(), r, p.note(&r.Owner)))
		}
	}
}

func (x *board) encodeByChanges(e *pack.Encoder, p *period) {
	e.End(pack.AppendUint(e.Begin(), formChanges))
	e.Extend(pack.Changes{
		Version: p.set.Version(),
		Oldest:  p.set.OldestVersion(),
		Whole:   func() { x.encodeSet(e, p) },
		Since:   func(version uint64) { x.encodeChanges(e, p, version) },
	})
	e.End(pack.AppendNil(e.Begin()))
}

func (x *board) encodeChanges(e *pack.Encoder, p *period, since uint64) {
	removed, changed := p.set.ChangesSince(since)
	e.End(pack.AppendBool(e.Begin(), true))
	for i := range removed {
		e.End(pack.AppendBytes(e.Begin(), removed[i][:]))
	}
	for _, o := range changed {
		line := p.set.Line(o)
		e.End(x.appendRow(e.Begin(), &line, p.note(&line.Owner)))
	}
}

// encode writes all records, one chunk in memory at a time.
func (s *sealedRecords) encode(e *pack.Encoder) (err error) {
	defer segment.Catch(&err)
	chunks := s.file.table().chunks
	for i := 0; i < len(chunks) && e.Err() == nil; i++ {
		load := func() []byte { return s.rows(i) }
		if k, edited := s.findEdits(i); edited {
			e.Section(pack.Version{Owner: s.edits[k].identity}, func() { e.Values(load()) })
		} else {
			e.Block(chunks[i].sum, chunks[i].DataBytes(), load)
		}
	}
	return nil
}

func encodeReference(e *pack.Encoder, p *period, form uint64) {
	s := p.sealed
	if e.Refer != nil {
		e.Refer(s.file.File)
	}
	info := s.file.Info()
	e.End(pack.AppendUint(e.Begin(), form))
	b := pack.AppendArray(e.Begin(), referenceFields)
	b = pack.AppendBytes(b, info.Name[:])
	b = pack.AppendInt(b, info.Size)
	b = pack.AppendInt(b, s.file.lastUnedited())
	b = pack.AppendInt(b, s.file.tableAt.Offset)
	b = pack.AppendInt(b, s.file.tableAt.Size)
	b = pack.AppendInt(b, int64(p.extraBytes))
	e.End(pack.AppendUint(b, uint64(len(s.edits))))
	for _, edits := range s.edits {
		edits.encode(e)
	}
}

func (c *chunkEdits) encode(e *pack.Encoder) {
	b := pack.AppendArray(e.Begin(), editsFields)
	b = pack.AppendUint(b, uint64(c.chunk))
	b = pack.AppendUint(b, uint64(len(c.removed)))
	e.End(pack.AppendUint(b, uint64(len(c.added))))
	for i := range c.removed {
		e.End(pack.AppendBytes(e.Begin(), c.removed[i][:]))
	}
	for _, a := range c.added {
		b := pack.AppendUint(pack.AppendArray(e.Begin(), 2), uint64(a.place))
		e.End(append(b, a.row...))
	}
}
