package cluster

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
)

// cutStep is a step of a cluster backup, sent by the coordinating node to every node.
type cutStep uint64

const (
	cutHold     cutStep = 1 // pause all shards
	cutTopology cutStep = 2 // return the topology (meta leader only)
	cutClone    cutStep = 3 // clone the shards that the node leads, then resume
	cutPiece    cutStep = 4 // return the next piece of a cloned shard
	cutKeep     cutStep = 5 // keep the clones alive
	cutEnd      cutStep = 6 // release the clones

	// From feature level 3, each node writes its own slots to a checkpoint, using these steps
	// instead of cutPiece. Their requests carry an extra field, cutRequest.argument.
	cutCopies  cutStep = 7 // report which slots the node has; see offerCopies
	cutWrite   cutStep = 8 // start writing slots to the database; see slotsJob
	cutWritten cutStep = 9 // return the checkpoint.Part, or nothing if it is unfinished
)

const (
	// heldMax limits how long a backup may pause this node's shards, in case the node that
	// coordinates the backup dies.
	heldMax = time.Second
	// A node discards the shard copies that it made for a backup after idleMax without a request.
	// The coordinating node sends a keepalive every keepEvery, because the client that downloads
	// the backup may stall for 30 seconds.
	idleMax, keepEvery = 2 * time.Minute, 20 * time.Second
	// pieceBytes is how much of a shard's backup is sent per message. It is limited because
	// heartbeats queue behind these messages.
	pieceBytes = 256 << 10
)

var errNoCut = fault.New(fault.Aborted, "the node is no longer part of this backup")

// stepRequest asks a node to perform one step of a backup.
//
//codec:generate request kind=aboutCut
type stepRequest struct {
	id    uint64 // backup ID
	step  cutStep
	shard int `codec:"size"` // used only by cutPiece
}

// cutRequest is a stepRequest that may have an argument.
//
//codec:generate request read=.read required=3
type cutRequest struct {
	stepRequest `codec:"inline"`
	argument    []byte
	answer      func([]byte) `codec:"-"`
}

// piece is the reply to cutPiece: the next chunk of a shard's snapshot.
//
//codec:generate append=.append decode=.decode
type piece struct {
	data   []byte `codec:"view"`
	last   bool
	digest uint64 // of the shard; set in the last piece
}

func (n *Node) takeCut(r cutRequest, answer func([]byte)) {
	r.answer = answer
	select {
	case n.cuts <- r:
	default: // never full in normal use: a coordinator sends at most two requests at once
		answer(refused(errNoCut))
	}
}

// serveCuts serves backup requests, one backup at a time.
func (n *Node) serveCuts() {
	for {
		select {
		case r := <-n.cuts:
			switch r.step {
			case cutHold:
				for next := &r; next != nil; {
					next = n.serveCut(next)
				}
			case cutKeep: // a coordinator checks that this node responds
				r.answer(done(nil))
			default:
				r.answer(refused(errNoCut))
			}
		case <-n.stop:
			return
		}
	}
}

// serveCut pauses this node's shards and serves their state to one backup coordinator. If an urgent
// backup interrupts, serveCut returns the urgent backup's request.
func (n *Node) serveCut(first *cutRequest) (next *cutRequest) {
	ctx, cancel := context.WithCancel(context.Background())
	held, err := n.host.Hold(ctx)
	if err != nil {
		cancel()
		first.answer(refused(err))
		return nil
	}
	defer held.End()
	x := cutShards{Node: n, Cut: held, ctx: ctx}
	defer x.stop()
	defer cancel()
	first.answer(done(nil))
	late := n.after(heldMax)
	for {
		select {
		case r := <-n.cuts:
			if r.id != first.id && r.id&urgentID > first.id&urgentID {
				if r.step == cutHold {
					late.stop()
					return &r
				}
				// This is the probe that precedes an urgent backup, so reply that this node is up.
				r.answer(done(nil))
				continue
			}
			if r.id != first.id {
				r.answer(refused(fault.New(fault.ResourceExhausted,
					"another backup is in progress; retry when it has finished")))
				continue
			}
			if r.step >= cutClone {
				late.stop()
				late = n.after(idleMax)
			}
			body, err := x.answer(&r)
			if err != nil {
				r.answer(refused(err))
			} else {
				r.answer(done(body))
			}
			if r.step == cutEnd {
				late.stop()
				return nil
			}
		case <-late.c:
			return nil
		case <-n.stop:
			late.stop()
			return nil
		}
	}
}

// cutShards holds clones of the shards that this node led when a backup was taken.
type cutShards struct {
	*Node
	*host.Cut
	all []host.Cloned
	ctx context.Context // cancelled when the backup or checkpoint ends

	copies  *shard.DetachedSlots // this node's copies of slots, for a checkpoint
	written chan partResult      // result of writing this node's slots; nil if none is pending

	// number is the shard whose snapshot is being sent to the coordinator.
	number int
	from   *io.PipeReader // nil if no shard is being read
	ended  chan uint64    // receives the digest when encoding ends
}

func (x *cutShards) answer(r *cutRequest) (body []byte, err error) {
	switch r.step {
	case cutTopology:
		t := x.meta.Topology()
		if !x.Leads() {
			return nil, nil
		}
		return t.Append(nil), nil
	case cutClone:
		if x.all, err = x.Clone(); err != nil {
			return nil, err
		}
		b := pack.AppendArray(nil, 3*len(x.all))
		for _, s := range x.all {
			b = pack.AppendUint(pack.AppendUint(b, uint64(s.Number)), s.Term)
			b = pack.AppendUint(b, s.Index)
		}
		return b, nil
	case cutCopies:
		return x.offerCopies(), nil
	case cutWrite:
		return nil, x.startWriting(r.argument)
	case cutWritten:
		return x.writtenPart()
	case cutPiece:
		return x.piece(r.shard)
	}
	return nil, nil
}

// piece returns the next encoded piece of a shard's snapshot.
func (x *cutShards) piece(number int) ([]byte, error) {
	if x.from == nil || x.number != number {
		x.stop()
		at := slices.IndexFunc(x.all, func(s host.Cloned) bool { return s.Number == number })
		if at < 0 {
			return nil, errNoCut
		}
		x.begin(&x.all[at])
	}
	data := make([]byte, pieceBytes)
	size, err := io.ReadFull(x.from, data)
	p := piece{data: data[:size], last: err == io.EOF || err == io.ErrUnexpectedEOF}
	if p.last {
		p.digest = <-x.ended
		x.from = nil
	} else if err != nil {
		return nil, err
	}
	return p.append(nil), nil
}

// begin starts encoding a shard. The clone is released when encoding ends.
func (x *cutShards) begin(s *host.Cloned) {
	from, to := io.Pipe()
	x.number, x.from, x.ended = s.Number, from, make(chan uint64, 1)
	encode, ended := s.Encode, x.ended
	s.Encode, s.Machine = nil, nil
	go func() {
		digest, err := encode(x.Paced(to))
		ended <- digest
		_ = to.CloseWithError(err) // a nil error gives EOF
	}()
}

// stop aborts the encoding in progress, if any.
func (x *cutShards) stop() {
	if x.from != nil {
		_ = x.from.Close()
		<-x.ended
		x.from = nil
	}
}
