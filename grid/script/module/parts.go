package module

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// One command or snapshot item holds less than 1 MiB, so a larger archive is split into parts. The
// client sends every part except the first with kindUpload. It then sends the first part with
// kindStage or kindPublish, and lists the checksums of the other parts in an extra field.
const (
	partsLevel = 3 // the feature level that introduced parts
	partsMax   = 8
	uploadsMax = 2 * partsMax // room for two archives that are uploaded at the same time
)

// An upload is a part of an archive that waits for its kindStage or kindPublish command.
type upload struct {
	checksum, part string
	expires        int64 // in logical time
}

var (
	errParts  = fault.New(fault.InvalidArgument, "the parts of the modules are malformed")
	errUpload = fault.New(fault.Aborted, "an uploaded part of the modules has expired: try again")
)

func readUpload(in *pack.Cursor) (u upload, err error) {
	if u.checksum = string(in.Bytes()); len(u.checksum) != sha256.Size {
		return u, errParts
	}
	u.part, err = readArchive(in)
	return u, err
}

// upload stores one part of a module archive. Beyond uploadsMax parts, it drops the oldest.
func (s *Modules) upload(t *grid.Turn, in *pack.Cursor) error {
	in.Fields(2)
	u, err := readUpload(in)
	if err != nil {
		return err
	}
	u.expires = t.Stamp + StagedMax.Microseconds()
	others := slices.DeleteFunc(slices.Clone(s.uploads),
		func(o upload) bool { return o.checksum == u.checksum })
	s.uploads = append(others[max(0, len(others)+1-uploadsMax):], u)
	return nil
}

// listedParts returns the uploaded parts whose checksums a command lists. The more argument is the
// number of the command's unread fields.
func (s *Modules) listedParts(t *grid.Turn, in *pack.Cursor, more int) (parts []string, _ error) {
	if more == 0 || t.FeatureLevel < partsLevel {
		return nil, nil
	}
	n := in.Array()
	if n >= partsMax {
		return nil, errParts
	}
	for range n {
		checksum := string(in.Bytes())
		i := slices.IndexFunc(s.uploads, func(u upload) bool { return u.checksum == checksum })
		if i < 0 {
			return nil, errUpload
		}
		parts = append(parts, s.uploads[i].part)
	}
	return parts, in.Err()
}

// appendPart appends the reply to kindArchive: [part], or [part, true] if another part follows.
func (v *version) appendPart(b []byte, index uint64) []byte {
	part := v.archive
	if index > 0 {
		part = v.rest[index-1]
	}
	if index == uint64(len(v.rest)) {
		return pack.AppendBytes(pack.AppendArray(b, 1), []byte(part))
	}
	return pack.AppendBool(pack.AppendBytes(pack.AppendArray(b, 2), []byte(part)), true)
}

// partCounts returns the number of extra archive parts in the active version, the staged version
// and the pending uploads. It returns nil if all three are zero, so that the snapshot keeps the
// format of feature level 2.
func (s *Modules) partCounts() []int {
	counts := []int{len(s.current.rest), len(s.staged.rest), len(s.uploads)}
	if slices.Max(counts) == 0 {
		return nil
	}
	return counts
}

func (s *Modules) encodeParts(e *pack.Encoder) {
	for _, part := range slices.Concat(s.current.rest, s.staged.rest) {
		e.End(pack.AppendBytes(e.Begin(), []byte(part)))
	}
	for _, u := range s.uploads {
		b := pack.AppendBytes(pack.AppendArray(e.Begin(), 3), []byte(u.checksum))
		e.End(pack.AppendInt(pack.AppendBytes(b, []byte(u.part)), u.expires))
	}
}

func (s *Modules) decodeParts(d *pack.Decoder, counts [3]uint64) error {
	if max(counts[0], counts[1]) >= partsMax || counts[2] > uploadsMax {
		return errParts
	}
	for i, v := range [...]*version{&s.current, &s.staged} {
		for range counts[i] {
			part, err := readArchive(d.Next())
			if err != nil {
				return err
			}
			v.rest = append(v.rest, part)
		}
	}
	for range counts[2] {
		in := d.Next()
		more := in.Fields(3)
		u, err := readUpload(in)
		u.expires = in.Int()
		if err = cmp.Or(err, in.End(more)); err != nil {
			return err
		}
		s.uploads = append(s.uploads, u)
	}
	return nil
}
