package leaderboard

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// anySize lets a period stay in memory, however large it is.
const anySize = math.MaxInt64

// decodePeriodRecords reads a period's records in any form of snapshot_records.go. A period that
// needs more than bytesMax of memory is sealed as it is read.
func (x *board) decodePeriodRecords(d *pack.Decoder, p *period, count int, bytesMax int64) error {
	var err error
	if count == 0 || d.Next().IsArray() {
		err = x.decodeRecords(d.Next, p, count, bytesMax)
	} else {
		err = x.decodeOtherForm(d, p, count)
	}
	if err != nil || p.sealed != nil || p.bytes() <= bytesMax {
		return err
	}
	return x.sealDecoded(d, p, count)
}

func (x *board) decodeOtherForm(d *pack.Decoder, p *period, count int) error {
	in := d.Next()
	form := in.Uint()
	maySeal := p != &x.now && !isShadow(x.name)
	switch {
	case in.Err() != nil:
		return in.Err()
	case form == formChanges:
		return x.decodeWithChanges(d, p, count)
	case form == formReference && maySeal:
		return x.decodeReference(d, d.Segments, p, count)
	case form == formGap && maySeal:
		return x.decodeGap(d, p, count)
	}
	return fmt.Errorf("records in the unknown or misplaced form %d", form)
}

// decodeRecords reads up to count records into memory. It stops once they take more than bytesMax.
func (x *board) decodeRecords(
	next func() *pack.Cursor, p *period, count int, bytesMax int64,
) error {
	set := ranking.NewBuilder(x.gen, count)
	for i := range count {
		if err := x.decodeRecord(next(), set, p); err != nil {
			return fmt.Errorf("record %d of %d: %w", i+1, count, err)
		}
		if int64((i+1)*recordBytes+p.extraBytes) > bytesMax {
			break
		}
	}
	var err error
	p.set, err = set.Set()
	return err
}

// decodeRecord adds the next record in rank order to a period's unfinished set.
func (x *board) decodeRecord(in *pack.Cursor, set *ranking.Builder, p *period) error {
	r, note, err := x.decodeRow(in)
	if err != nil {
		return err
	}
	if note != "" {
		p.setMetadata(&r.Owner, note)
	}
	p.extraBytes += bytesOf(r.Detail)
	return set.Add(&r)
}

// sealDecoded seals a period whose first records are in memory, and reads the rest from d.
func (x *board) sealDecoded(d *pack.Decoder, p *period, count int) error {
	w := x.newFileWriter(d.Segments)
	defer w.Cancel()
	if err := x.writePeriod(w, p, func() error { return nil }); err != nil {
		return err
	}
	var row []byte
	for i := p.len(); i < count; i++ {
		line, note, err := x.decodeRow(d.Next())
		if err == nil {
			row = x.appendRow(row[:0], &line, note)
			err = w.add(&line.Record, row)
		}
		if err != nil {
			return fmt.Errorf("record %d of %d: %w", i+1, count, err)
		}
		p.extraBytes += bytesOf(line.Detail)
		if note != "" {
			p.extraBytes += noteBytes + len(note)
		}
	}
	p.useSealed(w.finish())
	return nil
}

// decodeWithChanges reads records in formChanges.
func (x *board) decodeWithChanges(d *pack.Decoder, p *period, count int) (err error) {
	set := ranking.NewBuilder(x.gen, 0) // count applies only after the changes
	for d.Next().IsArray() {
		if err := x.decodeRecord(d.Next(), set, p); err != nil {
			return err
		}
	}
	if p.set, err = set.Set(); err != nil {
		return err
	}
	for !d.Next().Nil() {
		if err := x.decodeChange(d.Next(), p); err != nil {
			return err
		}
	}
	if p.len() != count {
		return fmt.Errorf("the changes leave %d records, want %d", p.len(), count)
	}
	return nil
}

// decodeChange applies one value that follows the first records of formChanges.
func (x *board) decodeChange(in *pack.Cursor, p *period) error {
	remove := func(owner *grid.ID) {
		if o, found := p.set.Find(owner); found {
			p.remove(o)
		}
	}
	switch {
	case in.Kind() == pack.KindBytes:
		var owner grid.ID
		if err := readOwner(in, &owner); err != nil {
			return err
		}
		remove(&owner)
		return nil
	case !in.IsArray():
		in.Bool()
		return in.Err()
	}
	line, note, err := x.decodeRow(in)
	if err != nil {
		return err
	}
	remove(&line.Owner)
	if p.len() == BoardRecordsMax {
		return ranking.ErrSize
	}
	o := p.set.Insert(&line.Record)
	if line.Detail != nil {
		p.replaceDetail(o, *line.Detail)
	}
	if note != "" {
		p.setMetadata(&line.Owner, note)
	}
	return nil
}

// decodeReference reads records in formReference. It does not read the segment.
func (x *board) decodeReference(d *pack.Decoder, s segment.Store, p *period, count int) error {
	in := d.Next()
	more := in.Fields(referenceFields)
	var info segment.Info
	copy(info.Name[:], in.Bytes())
	info.Size = in.Int()
	info.Made = in.Int()
	tableAt := segment.Extent{Offset: in.Int(), Size: in.Int()}
	p.extraBytes = int(in.Int())
	editedChunks := in.Uint()
	if err := in.End(more); err != nil {
		return err
	}
	if s == nil || !info.OnDisk() {
		return fmt.Errorf("the records are in the data directory's segment %v", info.Name)
	}
	file := &periodFile{File: s.Open(info), tableAt: tableAt}
	p.sealed = &sealedRecords{identity: new(pack.Identity), file: file, count: count}
	for range editedChunks {
		if err := x.decodeEdits(d, p.sealed); err != nil {
			return err
		}
	}
	return nil
}

// decodeEdits reads the edits of one chunk, and adds them to s.
func (x *board) decodeEdits(d *pack.Decoder, s *sealedRecords) error {
	in := d.Next()
	more := in.Fields(editsFields)
	e := &chunkEdits{identity: new(pack.Identity), chunk: size(in)}
	removed := in.Uint()
	added := in.Uint()
	if err := in.End(more); err != nil {
		return err
	}
	if n := len(s.edits); n > 0 && e.chunk <= s.edits[n-1].chunk {
		return errors.New("edited chunks are out of order")
	}
	s.edits = append(s.edits, e)
	for range removed {
		var owner grid.ID
		if err := readOwner(d.Next(), &owner); err != nil {
			return err
		}
		e.removed = append(e.removed, owner)
		s.editBytes += editOverheadBytes
	}
	for range added {
		in := d.Next()
		more := in.Fields(2)
		a := addedRow{place: size(in), row: slices.Clone(in.Raw())}
		if err := in.End(more); err != nil {
			return err
		}
		if _, _, err := x.decodeRow(new(pack.NewCursor(a.row))); err != nil {
			return err
		}
		e.added = append(e.added, a)
		s.noteAdded(e, a.row)
	}
	return nil
}
