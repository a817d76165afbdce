package module

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// The limits of this feature.
const (
	ArchiveBytesMax = partsMax * PartBytesMax // the files of all modules, compressed
	PartBytesMax    = 960 << 10               // the compressed modules below feature level 3

	ReasonBytesMax = 2 << 10     // the error text in a node's report
	StagedMax      = time.Minute // how long a staged version waits for its commit

	reportsMax = 256
)

// The kinds of the module slot's commands and queries, with their bodies in brackets. kindStage and
// kindPublish reply with the new version number. parts.go adds fields for large archives.
const (
	kindStage   grid.Kind = 0x1481 // uploads modules for testing: [archive] → [version]
	kindCommit  grid.Kind = 0x1482 // activates the staged version: [version, job plan]
	kindAbort   grid.Kind = 0x1483 // discards the staged version: [version]
	kindPublish grid.Kind = 0x1484 // stages and activates: [old version, archive, job plan]
	kindReport  grid.Kind = 0x1485 // stores a node's Report
	kindUpload  grid.Kind = 0x1486 // stores one part of an archive: [checksum, part]
	kindStatus  grid.Kind = 0x1491 // reads the deployment Status
	kindArchive grid.Kind = 0x1492 // reads a version's files: [version] → [archive]
)

// lacks is the prefix of the error for an unknown command.
const lacks = "modules have no command"

// Feature registers the module store with a node.
var Feature = grid.Feature{
	Kinds: 0x1400,
	Since: 2,
	Lacks: lacks,
	Ops:   func(grid.Services) []grid.Op { return nil },
	// Commands that a node needs at startup set Frees, so that they are accepted even when memory
	// is low.
	Internal: []grid.Op{
		{Kind: kindStage, Name: "module.stage", Write: true},
		{Kind: kindCommit, Name: "module.commit", Write: true, Idempotent: true},
		{Kind: kindAbort, Name: "module.abort", Write: true, Idempotent: true, Frees: true},
		{Kind: kindPublish, Name: "module.publish", Write: true, Frees: true},
		{Kind: kindReport, Name: "module.report", Write: true, Idempotent: true, Frees: true},
		{Kind: kindUpload, Name: "module.upload", Write: true, Idempotent: true, Frees: true,
			Since: partsLevel},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"module_versions"},
}

// Modules is the slot state that holds the cluster's modules.
type Modules struct {
	last            uint64 // the highest version number assigned so far
	current, staged version
	expires         int64    // the logical time at which the staged version expires
	reports         []Report // one per node; copied on write
	uploads         []upload // oldest first; copied on write
}

// version is a numbered archive of modules. The zero value means no version.
type version struct {
	number  uint64
	archive string   // the archive, or its first part
	rest    []string // the remaining parts
}

// New returns the state of a slot without modules.
func New() *Modules { return &Modules{} }

// Clone returns an immutable copy of the state.
func (s *Modules) Clone() *Modules {
	c := *s
	return &c
}

// Sizes returns the number and total size of the stored module versions.
func (s *Modules) Sizes() (versions, _ grid.Size) {
	n := min(s.current.number, 1) + min(s.staged.number, 1)
	size := len(s.current.archive) + len(s.staged.archive)
	for _, part := range slices.Concat(s.current.rest, s.staged.rest) {
		size += len(part)
	}
	for _, u := range s.uploads {
		size += len(u.part)
	}
	return grid.Size{Count: int64(n), Bytes: int64(size)}, grid.Size{}
}

var (
	errBusy = fault.New(fault.Aborted, "another reload is under way: wait until it has ended")
	errGone = fault.New(fault.Aborted, "this version of the modules is neither staged nor in force")
)

// Apply executes one command. On error it returns a *fault.Error and changes nothing.
func (s *Modules) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	if err := s.apply(t, kind, &in); err != nil {
		return out, fault.Of(err)
	}
	return pack.AppendUint(pack.AppendArray(out, 1), s.last), nil
}

func (s *Modules) apply(t *grid.Turn, kind grid.Kind, in *pack.Cursor) error {
	switch kind {
	case kindStage:
		more := in.Fields(1)
		archive, err := readArchive(in)
		rest, missing := s.listedParts(t, in, more)
		if err = cmp.Or(err, missing); err != nil || s.staged.number != 0 {
			return cmp.Or(err, error(errBusy))
		}
		s.last++
		s.staged, s.expires = version{s.last, archive, rest}, t.Stamp+StagedMax.Microseconds()
	case kindCommit:
		in.Fields(2)
		number := in.Uint()
		plan, err := job.ReadPlan(in)
		err = cmp.Or(err, plan.AtLevel(t.FeatureLevel))
		switch {
		case err != nil || number == s.current.number:
			return err
		case number != s.staged.number || number == 0:
			return errGone
		}
		s.activate(t, s.staged, plan)
	case kindAbort:
		if in.Fields(1); in.Uint() == s.staged.number && in.Err() == nil {
			s.staged, s.expires = version{}, 0
		}
	case kindPublish:
		more := in.Fields(3)
		was := in.Uint()
		archive, tooLarge := readArchive(in)
		plan, err := job.ReadPlan(in)
		err = cmp.Or(err, plan.AtLevel(t.FeatureLevel))
		rest, missing := s.listedParts(t, in, more)
		if err = cmp.Or(err, tooLarge, missing); err != nil || was != s.current.number {
			return cmp.Or(err, error(errGone))
		}
		s.last++
		s.activate(t, version{s.last, archive, rest}, plan)
	case kindReport:
		r, err := readReport(in)
		if err != nil {
			return err
		}
		s.report(r)
	case kindUpload:
		return s.upload(t, in)
	default:
		return grid.NoCommand(lacks, kind)
	}
	return in.Err()
}

func errTooLarge(size, limit int) *fault.Error {
	return fault.New(fault.InvalidArgument,
		"the modules have %d KiB when they are compressed: at most %d", size>>10, limit>>10)
}

func readArchive(in *pack.Cursor) (string, error) {
	archive := in.Bytes()
	if len(archive) > PartBytesMax {
		return "", errTooLarge(len(archive), PartBytesMax)
	}
	return string(archive), in.Err()
}

func (s *Modules) activate(t *grid.Turn, v version, plan job.Plan) {
	s.current, s.staged, s.expires = v, version{}, 0
	plan.Version = v.number
	plan.Send(t)
}

// report stores a node's latest deployment state. If too many nodes have reported, it drops the
// oldest reports, which may be from removed nodes.
func (s *Modules) report(r Report) {
	others := slices.DeleteFunc(slices.Clone(s.reports), func(o Report) bool {
		return o.Node == r.Node
	})
	s.reports = append(others[max(0, len(others)+1-reportsMax):], r)
}

// Due implements grid.TimedState.
func (s *Modules) Due() int64 {
	due := int64(math.MaxInt64)
	if s.staged.number != 0 {
		due = s.expires
	}
	if len(s.uploads) > 0 {
		due = min(due, s.uploads[0].expires)
	}
	return due
}

// Tick implements grid.TimedState.
func (s *Modules) Tick(t *grid.Turn) {
	s.uploads = slices.DeleteFunc(slices.Clone(s.uploads),
		func(u upload) bool { return u.expires <= t.Stamp })
	if s.expires <= t.Stamp {
		s.staged, s.expires = version{}, 0
	}
}

// Query serves a read-only query.
func (s *Modules) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	switch in := pack.NewCursor(body); kind {
	case kindStatus:
		return s.status().append(out), nil
	case kindArchive:
		more := in.Fields(1)
		number, index := in.Uint(), uint64(0)
		if more > 0 {
			index = in.Uint()
		}
		for _, v := range [...]version{s.current, s.staged} {
			if v.number == number && number != 0 && index <= uint64(len(v.rest)) {
				return v.appendPart(out, index), nil
			}
		}
		return out, errGone
	}
	return out, fault.New(fault.Unimplemented, "modules have no query %#04x", uint16(kind))
}

func (s *Modules) status() *Status { return &Status{s.current.number, s.staged.number, s.reports} }

// Encode writes a snapshot: the Status, [highest version, staging deadline], the active archive and
// the staged archive. If there are further parts, the second item also holds their counts, and the
// parts follow at the end.
func (s *Modules) Encode(e *pack.Encoder) {
	e.End(s.status().append(e.Begin()))
	counts := s.partCounts()
	b := pack.AppendUint(pack.AppendArray(e.Begin(), 2+len(counts)), s.last)
	b = pack.AppendInt(b, s.expires)
	for _, n := range counts {
		b = pack.AppendUint(b, uint64(n))
	}
	e.End(b)
	e.End(pack.AppendBytes(e.Begin(), []byte(s.current.archive)))
	e.End(pack.AppendBytes(e.Begin(), []byte(s.staged.archive)))
	s.encodeParts(e)
}

// Decode reads a snapshot written by Encode, and rejects any other input.
func Decode(d *pack.Decoder) (*Modules, error) {
	status, err := readStatus(d.Next())
	in := d.Next()
	more := in.Fields(2)
	s := &Modules{last: in.Uint(), expires: in.Int(), reports: status.Reports}
	s.current.number, s.staged.number = status.Version, status.Staged
	var counts [3]uint64
	if more >= len(counts) {
		counts, more = [...]uint64{in.Uint(), in.Uint(), in.Uint()}, more-len(counts)
	}
	err = cmp.Or(err, in.End(more))
	for _, v := range [...]*version{&s.current, &s.staged} {
		var wrong error
		v.archive, wrong = readArchive(d.Next())
		err = cmp.Or(err, wrong)
	}
	if err = cmp.Or(err, s.decodeParts(d, counts)); err != nil {
		return nil, fmt.Errorf("the modules of the cluster: %w", err)
	}
	return s, nil
}
