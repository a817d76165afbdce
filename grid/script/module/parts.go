package module

import (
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
//
//codec:generate append=appendUpload decode=decodeUpload
type upload struct {
	uploadCommand `codec:"inline"`
	expires       int64 // in logical time
}

var (
	errParts  = fault.New(fault.InvalidArgument, "the parts of the modules are malformed")
	errUpload = fault.New(fault.Aborted, "an uploaded part of the modules has expired: try again")
)

func (c *uploadCommand) validate() error {
	switch {
	case len(c.checksum) != sha256.Size:
		return errParts
	case len(c.part) > PartBytesMax:
		return errTooLarge(len(c.part), PartBytesMax)
	}
	return nil
}

// upload stores one part of a module archive. Beyond uploadsMax parts, it drops the oldest.
func (s *Modules) upload(t *grid.Turn, c uploadCommand) error {
	u := upload{c, t.Stamp + StagedMax.Microseconds()}
	others := slices.DeleteFunc(slices.Clone(s.uploads),
		func(o upload) bool { return o.checksum == u.checksum })
	s.uploads = append(others[max(0, len(others)+1-uploadsMax):], u)
	return nil
}

// assemble returns the next version, from a command's archive and the uploaded parts that it lists.
func (s *Modules) assemble(t *grid.Turn, c stageCommand) (v version, _ error) {
	if t.FeatureLevel < partsLevel {
		c.checksums = nil
	}
	switch {
	case len(c.archive) > PartBytesMax:
		return v, errTooLarge(len(c.archive), PartBytesMax)
	case len(c.checksums) >= partsMax:
		return v, errParts
	}
	v = version{number: s.last + 1, archive: string(c.archive)}
	for _, checksum := range c.checksums {
		i := slices.IndexFunc(s.uploads, func(u upload) bool { return u.checksum == checksum })
		if i < 0 {
			return v, errUpload
		}
		v.rest = append(v.rest, s.uploads[i].part)
	}
	return v, nil
}

// partCounts returns the number of extra archive parts in the active version, the staged version
// and the pending uploads. It returns nil if all three are zero, so that the snapshot keeps the
// format of feature level 2.
func (s *Modules) partCounts() []int {
	counts := []int{len(s.current.rest), len(s.staged.rest), len(s.uploads)}
	if len(s.log) > 0 {
		return append(counts, len(s.history), len(s.log))
	} else if len(s.history) > 0 {
		return append(counts, len(s.history))
	} else if slices.Max(counts) == 0 {
		return nil
	}
	return counts
}

func (s *Modules) encodeParts(e *pack.Encoder) {
	for _, part := range slices.Concat(s.current.rest, s.staged.rest) {
		e.End(pack.AppendBytes(e.Begin(), []byte(part)))
	}
	for _, u := range s.uploads {
		e.End(appendUpload(e.Begin(), u))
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
		u, err := decodeUpload(d.Next())
		if err != nil {
			return err
		}
		s.uploads = append(s.uploads, u)
	}
	return nil
}
