package files

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Want asks another node's replica for a stream of bytes; see Options.Fetch and Node.OpenCopy.
//
//codec:generate append=.Append decode=.Decode
type Want struct {
	Group   int `codec:"size"`
	Kind    wantKind
	Names   []byte // of segments, one after the other
	Periods []periodID
	Index   uint64
}

type wantKind uint64

const (
	// wantFile asks for the segment in Names, as a segmentfile.Sender sends it.
	wantFile wantKind = 1
	// wantPeriod asks for the segment of the period in Periods, and then its closed.Copy.
	wantPeriod wantKind = 2
	// wantSnapshot asks for a snapshot from Index or later: its snapshotHead, its segments except
	// Names, and its data.
	wantSnapshot wantKind = 3
	// wantInventory asks for the names of the replica's intact segments. It fails if a snapshot
	// with gaps at Periods, whose files are Names, would replace an intact copy of one of them.
	wantInventory wantKind = 4
	// wantGaps asks for a gapList, from a replica that has caught up.
	wantGaps wantKind = 5
)

// periodID is a closed.ID in a message.
//
//codec:generate append=appendPeriodID decode=decodePeriodID
type periodID struct {
	Key string
	End int64
}

//codec:generate append=.append decode=.decode
type gapList struct{ periods []periodID }

const nameBytes = len(segment.Name{})

func joinNames(names []segment.Name) (joined []byte) {
	for _, name := range names {
		joined = append(joined, name[:]...)
	}
	return joined
}

func splitNames(joined []byte) map[segment.Name]bool {
	names := make(map[segment.Name]bool, len(joined)/nameBytes)
	for ; len(joined) >= nameBytes; joined = joined[nameBytes:] {
		names[segment.Name(joined)] = true
	}
	return names
}

var errNoCopy = fault.New(fault.NotFound, "it has no intact copy")

// OpenCopy answers another node's Want. Reading verifies every file, and reports damage like any
// other read. The caller must close the reader.
func (n *Node) OpenCopy(w Want) (io.ReadCloser, error) {
	if w.Kind == wantFile && len(w.Names) == nameBytes {
		return n.openFile(segment.Name(w.Names))
	}
	r := n.options.Replica(w.Group)
	if r == nil {
		return nil, fault.New(fault.Unavailable, "its replica is not running")
	}
	switch {
	case w.Kind == wantPeriod && len(w.Periods) == 1:
		return r.openPeriod(closed.ID(w.Periods[0]))
	case w.Kind == wantSnapshot:
		return r.openSnapshot(w.Index, splitNames(w.Names))
	case w.Kind == wantGaps:
		return r.openGaps()
	case w.Kind == wantInventory:
		return r.openInventory(w.Periods, splitNames(w.Names))
	}
	return nil, fault.New(fault.InvalidArgument, "invalid request for a copy, of kind %d", w.Kind)
}

// copyReader reads some streams one after the other.
type copyReader struct {
	io.Reader
	close func()
}

func (r copyReader) Close() error {
	r.close()
	return nil
}

func included(segment.Name) segmentfile.Content { return segmentfile.Included }

// openFile looks in every shard, because the file's slot may be moving.
func (n *Node) openFile(name segment.Name) (io.ReadCloser, error) {
	for _, r := range n.options.Replicas() {
		if f := r.segments.Intact(name); f != nil {
			sender := segmentfile.NewSender([]segment.File{f}, included)
			return copyReader{sender, sender.Close}, nil
		}
	}
	return nil, errNoCopy
}

// intactCopy returns a copy of a period in which no damage has been found, or nil.
func (r *Replica) intactCopy(id closed.ID) closed.Copy {
	c := r.machine.CopyPeriod(id)
	if c == nil {
		return nil
	}
	if f := c.File(); f != nil && r.segments.IsDamaged(f.Info().Name) {
		return nil
	}
	return c
}

// verifiedCopy is like intactCopy, but reads the whole file first.
func (r *Replica) verifiedCopy(id closed.ID) closed.Copy {
	c := r.intactCopy(id)
	if c == nil {
		return nil
	}
	if f := c.File(); f != nil && r.segments.Verify(f, r.group.Pacer()) != nil {
		return nil
	}
	return c
}

func (r *Replica) openPeriod(id closed.ID) (io.ReadCloser, error) {
	c := r.intactCopy(id)
	if c == nil {
		return nil, errNoCopy
	}
	var files []segment.File
	var encoded bytes.Buffer
	e := pack.NewEncoder(&encoded)
	e.Refer = func(f segment.File) { files = append(files, f) }
	c.Encode(e)
	if err := e.Flush(); err != nil {
		return nil, err
	}
	sender := segmentfile.NewSender(files, included)
	return copyReader{io.MultiReader(sender, &encoded), sender.Close}, nil
}

func (r *Replica) intactNames() (names []segment.Name) {
	for _, f := range slices.Concat(r.machine.Segments(), r.segments.newest().files) {
		if name := f.Info().Name; !r.segments.NeedsContent(name) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b segment.Name) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(names)
}

func (r *Replica) openInventory(
	gaps []periodID, gapFiles map[segment.Name]bool,
) (io.ReadCloser, error) {
	for _, id := range gaps {
		c := r.verifiedCopy(closed.ID(id))
		if c == nil {
			continue
		}
		if f := c.File(); f != nil && gapFiles[f.Info().Name] {
			continue // the snapshot refers to this file, so it stays
		}
		return nil, fault.New(fault.FailedPrecondition,
			"the snapshot would replace an intact copy of %v with a damaged one",
			slot.Describe(closed.ID(id)))
	}
	return io.NopCloser(bytes.NewReader(joinNames(r.intactNames()))), nil
}

// snapshotHead describes a snapshot that is fetched. It is sent after its length, a big-endian
// uint32.
//
//codec:generate append=appendSnapshotHead decode=decodeSnapshotHead
type snapshotHead struct {
	index, term        uint64
	configurationIndex uint64
	configuration      []byte
}

func (r *Replica) openSnapshot(from uint64, has map[segment.Name]bool) (io.ReadCloser, error) {
	if r.group.Halted() || len(r.updateDamage()) > 0 {
		return nil, errNoCopy
	}
	store := r.SnapshotStore()
	metas, err := store.List()
	if err != nil {
		return nil, err
	}
	isRecent := len(metas) > 0 && metas[0].Index >= from
	if !isRecent || len(r.segments.newest().gaps) > 0 {
		r.group.AskSnapshot()
		return nil, errSnapshotting
	}
	meta, data, err := store.Open(metas[0].ID)
	if err != nil {
		return nil, err
	}
	head := appendSnapshotHead(make([]byte, 4), snapshotHead{
		index:              meta.Index,
		term:               meta.Term,
		configurationIndex: meta.ConfigurationIndex,
		configuration:      raft.EncodeConfiguration(meta.Configuration),
	})
	binary.BigEndian.PutUint32(head, uint32(len(head)-4))
	sender := segmentfile.NewSender(data.(*SnapshotReader).kept.files,
		func(name segment.Name) segmentfile.Content {
			if has[name] {
				return segmentfile.Present
			}
			return segmentfile.Included
		})
	return copyReader{io.MultiReader(bytes.NewReader(head), sender, data), func() {
		sender.Close()
		_ = data.Close() // it was only read
	}}, nil
}

func readSnapshotMeta(r io.Reader) (meta raft.SnapshotMeta, err error) {
	const bytesMax = 1 << 20 // far above any real head, so that a bad length cannot exhaust memory
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return meta, err
	}
	encoded := make([]byte, min(size, bytesMax))
	if _, err := io.ReadFull(r, encoded); err != nil {
		return meta, err
	}
	head, err := decodeSnapshotHead(new(pack.NewCursor(encoded)))
	if err != nil {
		return meta, fmt.Errorf("decode a snapshot's head: %w", err)
	}
	return raft.SnapshotMeta{Index: head.index, Term: head.term,
		ConfigurationIndex: head.configurationIndex,
		Configuration:      raft.DecodeConfiguration(head.configuration)}, nil
}

// SnapshotSend passes a snapshot to Raft's transport.
type SnapshotSend = func(*raft.InstallSnapshotRequest, io.Reader) (accepted bool, _ error)

// SendSnapshot calls send with a snapshot's data, preceded by the segments that the follower on the
// given node is missing.
func (r *Replica) SendSnapshot(
	to uint32, request raft.InstallSnapshotRequest, data *SnapshotReader, send SnapshotSend,
) error {
	// The follower checks the state's gaps, so the snapshot must have no others.
	if err := r.checkRepairsSaved(data.kept); err != nil {
		return err
	}
	has, err := r.inventoryOf(to)
	if err != nil {
		return fmt.Errorf("ask the follower for its files: %w", err)
	}
	sender := segmentfile.NewSender(data.kept.files, func(name segment.Name) segmentfile.Content {
		switch {
		case has[name]:
			return segmentfile.Present
		case r.segments.IsDamaged(name):
			return segmentfile.Lost
		}
		return segmentfile.Included
	})
	defer sender.Close()
	request.Size += sender.Size
	accepted, err := send(&request, io.MultiReader(sender, data))
	if err == nil && accepted {
		r.node.segmentBytesSent.Add(uint64(sender.Size))
	}
	return err
}

// inventoryOf returns the intact segments of another replica. It fails if a snapshot of this
// replica would destroy a period that only the other one can read.
func (r *Replica) inventoryOf(other uint32) (map[segment.Name]bool, error) {
	want := Want{Group: r.number, Kind: wantInventory}
	for _, gap := range r.updateDamage() {
		want.Periods = append(want.Periods, periodID(gap.ID))
		want.Names = append(want.Names, gap.File.Name[:]...)
	}
	names, err := io.ReadAll(r.node.options.Fetch(other, want))
	return splitNames(names), err
}

func (r *Replica) openGaps() (io.ReadCloser, error) {
	if r.group.Halted() || !r.group.CaughtUp() {
		return nil, fault.New(fault.Unavailable, "its replica is not up to date")
	}
	if len(r.awaitedFiles()) > 0 {
		return nil, fault.New(fault.FailedPrecondition, "it has yet to get the files of a new slot")
	}
	var list gapList
	for _, gap := range r.updateDamage() {
		list.periods = append(list.periods, periodID(gap.ID))
	}
	if err := r.checkRepairsSaved(r.segments.newest()); err != nil {
		return nil, fault.New(fault.FailedPrecondition, "it has yet to save a repair")
	}
	return io.NopCloser(bytes.NewReader(list.append(nil))), nil
}

// ErrLastCopy means that another replica does not have an intact and durable copy of a period.
var ErrLastCopy = errors.New("it may need this replica's copy")

// CheckRedundant returns nil if another node can read every period that this node's replica can.
// An error other than ErrLastCopy means that the node did not say.
func (n *Node) CheckRedundant(number int, other uint32) error {
	r := n.options.Replica(number)
	if r == nil {
		return fmt.Errorf("%w, which is not running", ErrLastCopy)
	}
	answer, err := io.ReadAll(n.options.Fetch(other, Want{Group: number, Kind: wantGaps}))
	if fault.CodeOf(err) == fault.FailedPrecondition {
		return fmt.Errorf("%w: %s", ErrLastCopy, plainText(err))
	}
	var list gapList
	if err == nil {
		err = list.decode(new(pack.NewCursor(answer)))
	}
	if err != nil {
		return err
	}
	for _, id := range list.periods {
		if c := r.verifiedCopy(closed.ID(id)); c != nil {
			return fmt.Errorf("%w of %v", ErrLastCopy, slot.Describe(closed.ID(id)))
		}
	}
	return nil
}
