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
	PartBytesMax    = 960 << 10               // one part of an archive; see parts.go

	ReasonBytesMax = 2 << 10     // the error text in a node's report
	StagedMax      = time.Minute // how long a staged version waits for its commit

	reportsMax = 256
)

// The kinds of the module slot's commands and queries.
const (
	kindStage   grid.Kind = 0x1481 // uploads modules for testing
	kindCommit  grid.Kind = 0x1482 // activates the staged version
	kindAbort   grid.Kind = 0x1483 // discards the staged version
	kindPublish grid.Kind = 0x1484 // stages and activates
	kindReport  grid.Kind = 0x1485 // stores a node's Report
	kindUpload  grid.Kind = 0x1486 // stores one part of an archive
	kindReject  grid.Kind = 0x1487 // marks a version as rolled back
	kindStatus  grid.Kind = 0x1491 // reads the deployment Status
	kindArchive grid.Kind = 0x1492 // reads a version's files
	kindHistory grid.Kind = 0x1493 // lists the kept versions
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
		{Kind: kindReject, Name: "module.reject", Write: true, Idempotent: true, Frees: true,
			Since: historyLevel},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"module_versions"},
}

// Modules is the slot state that holds the cluster's modules.
type Modules struct {
	last            uint64 // the highest version number assigned so far
	current, staged version
	expires         int64         // the logical time at which the staged version expires
	reports         []Report      // one per node; copied on write
	uploads         []upload      // oldest first; copied on write
	history         []keptVersion // the kept archives, newest first; copied on write
	log             Log           // empty below logLevel; copied on write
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
	for _, k := range s.history[min(1, len(s.history)):] {
		n++
		for _, part := range k.parts {
			size += len(part)
		}
	}
	return grid.Size{Count: int64(n), Bytes: int64(size)}, grid.Size{}
}

var (
	errBusy = fault.New(fault.Aborted, "another reload is under way: wait until it has ended")
	errGone = fault.Define(fault.Aborted, "module.gone",
		"this version of the modules is neither staged nor active")
)

var commands = grid.Handlers[*Modules]{
	kindStage:   grid.Action((*Modules).stage),
	kindCommit:  grid.Action((*Modules).commit),
	kindAbort:   grid.Action((*Modules).abort),
	kindPublish: grid.Action((*Modules).publish),
	kindReport:  grid.Action((*Modules).report),
	kindUpload:  grid.Action((*Modules).upload),
	kindReject:  grid.Action((*Modules).reject),
}

var queries = grid.Handlers[*Modules]{
	kindStatus:  grid.Query((*Modules).queryStatus),
	kindArchive: grid.Query((*Modules).archive),
	kindHistory: grid.Query((*Modules).queryHistory),
}

// Apply executes one command. On error it returns a *fault.Error and changes nothing.
func (s *Modules) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	if _, err := commands.Run(s, lacks, t, kind, body, nil); err != nil {
		return out, err
	}
	return appendVersionReply(out, versionReply{s.last}), nil
}

func (s *Modules) stage(t *grid.Turn, c stageCommand) error {
	v, err := s.assemble(t, c)
	if err != nil || s.staged.number != 0 {
		return cmp.Or(err, error(errBusy))
	}
	s.last, s.staged, s.expires = v.number, v, t.Stamp+StagedMax.Microseconds()
	return nil
}

func (s *Modules) commit(t *grid.Turn, c commitCommand) error {
	switch err := c.plan.AtLevel(t.FeatureLevel); {
	case err != nil || c.version == s.current.number:
		return err
	case c.version != s.staged.number || c.version == 0:
		return errGone
	}
	s.activate(t, s.staged, c.plan)
	return nil
}

func (s *Modules) abort(_ *grid.Turn, c abortCommand) error {
	if c.version == s.staged.number {
		s.staged, s.expires = version{}, 0
	}
	return nil
}

func (s *Modules) publish(t *grid.Turn, c publishCommand) error {
	v, err := s.assemble(t, c.stageCommand)
	if err = cmp.Or(c.plan.AtLevel(t.FeatureLevel), err); err != nil || c.was != s.current.number {
		return cmp.Or(err, error(errGone))
	}
	s.last = v.number
	s.activate(t, v, c.plan)
	return nil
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
	s.remember(t, v)
	s.current, s.staged, s.expires = v, version{}, 0
	plan.Version = v.number
	plan.Send(t)
}

// report stores a node's latest deployment state. If too many nodes have reported, it drops the
// oldest reports, which may be from removed nodes.
func (s *Modules) report(t *grid.Turn, r Report) error {
	if len(r.InUse) > 0 && t.FeatureLevel < matchesLevel {
		r.InUse = nil
	}
	r.InUse = s.stored(r.InUse)
	others := slices.DeleteFunc(slices.Clone(s.reports), func(o Report) bool {
		return o.Node == r.Node
	})
	s.reports = append(others[max(0, len(others)+1-reportsMax):], r)
	return nil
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
	return queries.Run(s, "modules have no query", nil, kind, body, out)
}

// archive returns one part of a version's archive.
func (s *Modules) archive(q archiveQuery) (archiveReply, error) {
	checksum := s.log.ChecksumOf(q.version)
	for _, k := range s.history {
		if k.SHA256 == checksum {
			q.version = k.Version // the archive is kept under its newest number
		}
	}
	for _, k := range append([]keptVersion{{Kept{Version: s.current.number}, s.current.parts()},
		{Kept{Version: s.staged.number}, s.staged.parts()}}, s.history...) {
		if n := uint64(len(k.parts)); k.Version == q.version && q.version != 0 && q.index < n {
			return archiveReply{k.parts[q.index], q.index+1 < n}, nil
		}
	}
	return archiveReply{}, errGone
}

func (s *Modules) queryStatus(struct{}) (Status, error) { return *s.status(), nil }

func (s *Modules) status() *Status { return &Status{s.current.number, s.staged.number, s.reports} }

// Encode writes a snapshot: the Status, [highest version, staging deadline], the active archive and
// the staged archive. If there are further parts, the second item also holds their counts, and the
// parts follow at the end. So does the history, from feature level 5, and the log, from level 6.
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
	s.encodeHistory(e)
	s.encodeLog(e)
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
	var kept uint64
	if more > 0 {
		kept, more = in.Uint(), more-1
	}
	var logged uint64
	if more > 0 {
		logged = in.Uint()
		more--
	}
	err = cmp.Or(err, in.End(more))
	for _, v := range [...]*version{&s.current, &s.staged} {
		var wrong error
		v.archive, wrong = readArchive(d.Next())
		err = cmp.Or(err, wrong)
	}
	err = cmp.Or(err, s.decodeParts(d, counts), s.decodeHistory(d, kept), s.decodeLog(d, logged))
	if err != nil {
		return nil, fmt.Errorf("the modules of the cluster: %w", err)
	}
	return s, nil
}

// Rewind implements grid.RewoundState.
func (s *Modules) Rewind(t *grid.Turn, _ int64) {
	end := t.Stamp + StagedMax.Microseconds()
	s.expires, s.uploads = min(s.expires, end), slices.Clone(s.uploads)
	for i, u := range s.uploads {
		s.uploads[i].expires = min(u.expires, end)
	}
}
