package assembly

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// topicFiles carries a shard.FileOffer to a replica, and its shard.FileStatus back.
const topicFiles = "files"

// offerWait is how long a move waits for one answer, so that a node that hangs only slows it down.
const offerWait = 500 * time.Millisecond

// movingFiles implements migrate.Files.
type movingFiles struct{ n *Node }

func (f movingFiles) Seal(number int, s grid.Slot) error {
	return f.onThisNode(f.n.Shards.Files().SealNew(number, s))
}

func (f movingFiles) SealCopy(number int, copied *slot.Slot) error {
	return f.onThisNode(f.n.Shards.Files().SealCopy(number, copied))
}

// onThisNode names the node in an error, since operators expect a move to need the target's disks.
func (f movingFiles) onThisNode(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("node %d, which sends the slot: %w", f.n.Shards.Origin().Node(), err)
}

func (f movingFiles) Offer(
	ctx context.Context, o shard.FileOffer,
) (answers map[uint32]shard.FileStatus, voters []uint32) {
	n := f.n
	t := n.Topology.Topology()
	// Only this node is sure to have the files. The others help if its copy is damaged.
	self := n.Shards.Origin().Node()
	others := slices.DeleteFunc(holders(&t.Shards[o.From]),
		func(node uint32) bool { return node == self })
	o.Sources = append([]uint32{self}, others...)

	ctx, cancel := clock.WithTimeout(ctx, n.options.Host.Clock, offerWait)
	defer cancel()
	answers = map[uint32]shard.FileStatus{}
	target := &t.Shards[o.To]
	for _, r := range n.Cluster.GatherFrom(ctx, holders(target), topicFiles, appendOffer(nil, &o)) {
		status, err := decodeFileStatus(r.Body)
		if r.Err == nil && err == nil {
			answers[r.Node] = status
		}
	}
	return answers, target.Voters
}

func (n *Node) takeOffer(request []byte) ([]byte, error) {
	o, err := decodeOffer(request)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "invalid offer of files: %v", err)
	}
	status := n.Shards.Files().TakeOffer(&o)
	return appendFileStatus(nil, &status), nil
}

// An offer is [ID, from, to, grant, only keep, [source…], [[slot, epoch, [name, size, time, …]]…]].
const offerFields = 7

func appendOffer(b []byte, o *shard.FileOffer) []byte {
	b = pack.AppendArray(b, offerFields)
	b = pack.AppendUint(b, o.ID)
	b = pack.AppendInt(b, int64(o.From))
	b = pack.AppendInt(b, int64(o.To))
	b = pack.AppendInt(b, o.Grant)
	b = pack.AppendBool(b, o.OnlyKeep)
	b = pack.AppendArray(b, len(o.Sources))
	for _, node := range o.Sources {
		b = pack.AppendUint(b, uint64(node))
	}
	b = pack.AppendArray(b, len(o.Slots))
	for _, x := range o.Slots {
		b = pack.AppendArray(b, 3)
		b = pack.AppendUint(b, uint64(x.Slot))
		b = pack.AppendUint(b, x.Epoch)
		b = pack.AppendArray(b, 3*len(x.Files))
		for _, f := range x.Files {
			b = pack.AppendBytes(b, f.Name[:])
			b = pack.AppendInt(b, f.Size)
			b = pack.AppendInt(b, f.Made)
		}
	}
	return b
}

func decodeOffer(b []byte) (shard.FileOffer, error) {
	in := pack.NewCursor(b)
	more := in.Fields(offerFields)
	o := shard.FileOffer{ID: in.Uint(), From: int(in.Int()), To: int(in.Int()), Grant: in.Int(),
		OnlyKeep: in.Bool()}
	for range in.Array() {
		o.Sources = append(o.Sources, uint32(in.Uint()))
	}
	for range in.Array() {
		x, err := decodeSlotFiles(&in)
		if err != nil {
			return o, err
		}
		o.Slots = append(o.Slots, x)
	}
	return o, in.End(more)
}

func decodeSlotFiles(in *pack.Cursor) (x shard.SlotFiles, err error) {
	more := in.Fields(3)
	number := in.Uint()
	if number >= grid.Slots {
		return x, errors.New("there is no such slot")
	}
	x.Move = shard.Move{Slot: grid.Slot(number), Epoch: in.Uint()}
	for range in.Array() / 3 {
		var f segment.Info
		copy(f.Name[:], in.Bytes())
		f.Size = in.Int()
		f.Made = in.Int()
		x.Files = append(x.Files, f)
	}
	return x, in.End(more)
}

// A status is [known, complete, decoded, fetching, left, credit, work, slot of the error, error,
// bytes that did not fit, room].
const fileStatusFields = 11

func appendFileStatus(b []byte, s *shard.FileStatus) []byte {
	b = pack.AppendArray(b, fileStatusFields)
	for _, flag := range []bool{s.Known, s.Complete, s.Decoded, s.Fetching} {
		b = pack.AppendBool(b, flag)
	}
	for _, number := range []int64{s.Left, s.Credit, s.Work, int64(s.ErrSlot)} {
		b = pack.AppendInt(b, number)
	}
	text := ""
	if s.Err != nil {
		text = s.Err.Error()
	}
	b = pack.AppendString(b, text)
	refusal, isRefusal := errors.AsType[*disk.NoRoomError](s.Err)
	if !isRefusal {
		refusal = new(disk.NoRoomError)
	}
	b = pack.AppendInt(b, refusal.Needed)
	return pack.AppendBytes(b, appendRoom(nil, refusal.Room))
}

func decodeFileStatus(b []byte) (shard.FileStatus, error) {
	in := pack.NewCursor(b)
	more := in.Fields(fileStatusFields)
	s := shard.FileStatus{Known: in.Bool(), Complete: in.Bool(), Decoded: in.Bool(),
		Fetching: in.Bool(), Left: in.Int(), Credit: in.Int(), Work: in.Int(),
		ErrSlot: grid.Slot(in.Int())}
	text := string(in.String())
	needed := in.Int()
	room, err := decodeRoom(in.Bytes())
	switch {
	case needed > 0:
		s.Err = &disk.NoRoomError{Room: room, Needed: needed}
	case text != "":
		s.Err = errors.New(text)
	}
	return s, errors.Join(err, in.End(more))
}
