package raftnet

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// snapshotsMax limits a node's concurrent incoming snapshots, to bound memory and disk use. A
// rejected sender retries.
const snapshotsMax = 4

var (
	errTooManySnapshots = errors.New("too many incoming snapshots")
	errNoPiece          = errors.New("unexpected snapshot piece")
	errAborted          = errors.New("the sender aborted the snapshot")
	errSenderCut        = errors.New("lost the connection to the snapshot's sender")
)

// incoming is a snapshot being received in chunks, called pieces. The connection's goroutine queues
// the pieces, and Raft's goroutine reads them.
type incoming struct {
	t    *Transport
	from uint32
	id   uint64
	next uint64 // next expected chunk; owned by the connection's goroutine

	pieces chan arrived  // up to windowMax data chunks plus the final one
	ended  chan struct{} // closed when the transfer finishes or is aborted
	err    error         // why the transfer ended; set before the channel above is closed
	timer  clock.Timer   // aborts the snapshot if the next chunk is late

	now  arrived // the chunk being read; used by Read, then by finish
	last bool    // the snapshot's last chunk was read
}

// arrived is a received chunk of a snapshot.
type arrived struct {
	body   []byte
	last   bool
	answer func([]byte)
}

// takePiece handles one chunk of a snapshot that another node is sending. It runs on a connection's
// goroutine.
func (n *Net) takePiece(from grid.Origin, body []byte, answer func([]byte)) {
	if answer == nil {
		return
	}
	var p piece
	in := &reader{b: body}
	p.read(in)
	t := n.group(p.group)
	err := error(errMalformed)
	switch {
	case in.bad:
	case t == nil:
		err = errNotHere
	case p.pieceType == pieceFirst:
		err = t.beginSnapshot(from.Node(), p.id, in, answer)
	default:
		err = t.takePiece(from.Node(), &p, in.b, answer)
	}
	if err != nil {
		answer(appendFailure(nil, err))
	}
}

// beginSnapshot starts passing an incoming snapshot to Raft. It aborts any earlier one.
func (t *Transport) beginSnapshot(from uint32, id uint64, in *reader, answer func([]byte)) error {
	r, err := decodeSnapshot(in, headerOf(from))
	if err != nil {
		return err
	}
	if t.net.snapshots.Add(1) > snapshotsMax {
		t.net.snapshots.Add(-1)
		return errTooManySnapshots
	}
	s := &incoming{t: t, from: from, id: id, next: 1, pieces: make(chan arrived, windowMax+1),
		ended: make(chan struct{})}
	s.timer = t.net.options.Clock.AfterFunc(pieceTimeout, func() { t.endThis(s, ErrTimeout) })
	t.mu.Lock()
	t.endLocked(t.mu.snapshot, errAborted)
	t.mu.snapshot = s
	t.mu.Unlock()
	if err := t.submit(r, s, s.finish); err != nil {
		t.endThis(s, err)
		return err
	}
	answer(appendAnswer(nil, nil, 0))
	return nil
}

// takePiece validates a snapshot chunk and queues it for Raft to read. It aborts the snapshot if
// the sender has given up or sends too fast.
func (t *Transport) takePiece(from uint32, p *piece, body []byte, answer func([]byte)) error {
	a := arrived{slices.Clone(body), p.pieceType == pieceLast, answer}
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.mu.snapshot
	if s == nil || s.from != from || s.id != p.id || s.next != p.number {
		return errNoPiece
	}
	if p.pieceType == pieceAbort {
		t.endLocked(s, errAborted)
		return errAborted
	}
	select {
	case s.pieces <- a: // send under the lock, so that finish sees every queued chunk
	default:
		t.endLocked(s, errBusy)
		return errBusy // the sender exceeded windowMax
	}
	s.next++
	s.timer.Reset(pieceTimeout)
	return nil
}

// Read returns received snapshot data and acknowledges each consumed piece.
func (s *incoming) Read(b []byte) (int, error) {
	for len(s.now.body) == 0 {
		if s.last {
			return 0, io.EOF
		}
		if s.now.answer != nil {
			s.now.answer(appendAnswer(nil, nil, 0))
			s.now.answer = nil
		}
		select {
		case s.now = <-s.pieces:
			s.last = s.now.last
		case <-s.ended:
			return 0, fmt.Errorf("receive a snapshot: %w", s.err)
		}
	}
	n := copy(b, s.now.body)
	s.now.body = s.now.body[n:]
	return n, nil
}

// finish sends Raft's result as the reply to the snapshot's last chunk. If Raft stopped reading
// early, all unanswered chunks get that reply.
func (s *incoming) finish(answer []byte) {
	s.t.endThis(s, errNoPiece)
	if s.now.answer != nil {
		s.now.answer(answer)
	}
	for {
		select {
		case p := <-s.pieces:
			p.answer(answer)
		default:
			return
		}
	}
}

// endThis ends the given incoming snapshot, unless it has already ended.
func (t *Transport) endThis(s *incoming, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.endLocked(s, err)
}

// endLocked ends the incoming snapshot s, unless s is nil or has already ended. The caller holds
// mu.
func (t *Transport) endLocked(s *incoming, err error) {
	if s != nil && t.mu.snapshot == s {
		t.mu.snapshot = nil
		s.timer.Stop()
		s.err = err
		close(s.ended)
		t.net.snapshots.Add(-1)
	}
}

// endSnapshot ends the snapshot that is being received.
func (t *Transport) endSnapshot(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.endLocked(t.mu.snapshot, err)
}

// cutSnapshot ends a snapshot from a node whose connection was lost.
func (t *Transport) cutSnapshot(from uint32) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s := t.mu.snapshot; s != nil && s.from == from {
		t.endLocked(s, errSenderCut)
	}
}
