package raftnet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// pieceBytesMax is the size of a piece of a snapshot.
	pieceBytesMax = 256 << 10
	// windowMax is how many snapshot chunks may be in flight.
	windowMax = 4
	// pieceTimeout is how long a sender waits for a snapshot chunk to be read, and a receiver for
	// the next chunk. It is long because loading a large snapshot slows a replica down.
	pieceTimeout = time.Minute
	// loadTimeout is how long a replica may take to load a fully received snapshot.
	loadTimeout = 15 * time.Minute
)

// pieceType is the type of a snapshot piece. A piece consists of the group, snapshot ID, piece
// number and type, followed by the request (pieceFirst) or data (pieceData).
type pieceType byte

const (
	pieceFirst pieceType = 1 // starts the transfer; acknowledged once Raft has the request
	pieceData  pieceType = 2 // snapshot data; acknowledged once Raft has read it
	pieceLast  pieceType = 3 // ends the transfer; the reply is Raft's result
	pieceAbort pieceType = 4 // the sender has given up
)

// piece is the header of a snapshot piece.
type piece struct {
	group     uint32
	id        uint64
	number    uint64
	pieceType pieceType
}

func (p *piece) append(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(p.group))
	b = binary.AppendUvarint(b, p.id)
	b = binary.AppendUvarint(b, p.number)
	return append(b, byte(p.pieceType))
}

func (p *piece) read(in *reader) {
	p.group = uint32(min(in.uint(), 1<<32-1))
	p.id, p.number, p.pieceType = in.uint(), in.uint(), pieceType(in.byte())
}

func appendSnapshot(b []byte, r *raft.InstallSnapshotRequest) []byte {
	b = binary.AppendUvarint(b, uint64(r.SnapshotVersion))
	b = binary.AppendUvarint(b, r.Term)
	b = binary.AppendUvarint(b, r.LastLogIndex)
	b = binary.AppendUvarint(b, r.LastLogTerm)
	b = binary.AppendUvarint(b, r.ConfigurationIndex)
	b = binary.AppendUvarint(b, uint64(r.Size))
	return appendBytes(b, r.Configuration)
}

func decodeSnapshot(in *reader, from raft.RPCHeader) (*raft.InstallSnapshotRequest, error) {
	r := &raft.InstallSnapshotRequest{RPCHeader: from, Leader: from.Addr,
		SnapshotVersion: raft.SnapshotVersion(in.uint()),
		Term:            in.uint(), LastLogIndex: in.uint(), LastLogTerm: in.uint(),
		ConfigurationIndex: in.uint(), Size: int64(in.uint() & (1<<63 - 1))}
	r.Configuration = append([]byte(nil), in.bytes()...)
	return r, in.end()
}

// sending is an outgoing snapshot transfer. It belongs to the Raft goroutine that called
// InstallSnapshot.
type sending struct {
	t        *Transport
	node     uint32
	piece    piece // header of the next snapshot chunk
	window   chan reply
	inFlight int
}

// InstallSnapshot sends a snapshot, piece by piece, and waits until the other node has it.
func (t *Transport) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress,
	args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	node, err := nodeOf(to)
	if err != nil {
		return err
	}
	raise(&t.led, args.Term)
	s := &sending{t: t, node: node, window: make(chan reply, 2*windowMax),
		piece: piece{group: t.number, id: uint64(t.net.options.Random(1 << 62))}}
	last, err := s.all(args, io.LimitReader(data, args.Size))
	if err != nil {
		if !errors.Is(err, errRemote) {
			s.piece.pieceType = pieceAbort
			t.net.options.Peers.Call(node, peer.Snapshot, s.piece.append(nil),
				func([]byte, error) {})
		}
		return fmt.Errorf("send a snapshot: %w", err)
	}
	return t.net.read(last, node, resp)
}

// all sends the whole snapshot and returns the reply to the last chunk.
func (s *sending) all(args *raft.InstallSnapshotRequest, data io.Reader) (last reply, err error) {
	s.send(pieceFirst, appendSnapshot(nil, args))
	if _, err = s.wait(pieceTimeout); err != nil {
		return last, err
	}
	buf := make([]byte, pieceBytesMax)
	for {
		n, err := io.ReadFull(data, buf)
		if n > 0 {
			if s.inFlight == windowMax {
				if _, err := s.wait(pieceTimeout); err != nil {
					return last, err
				}
			}
			s.send(pieceData, buf[:n])
		}
		if err == io.EOF || err == io.ErrUnexpectedEOF {
			break
		}
		if err != nil {
			return last, err
		}
	}
	for s.inFlight > 0 {
		if _, err := s.wait(pieceTimeout); err != nil {
			return last, err
		}
	}
	s.send(pieceLast, nil)
	return s.wait(loadTimeout)
}

// send sends the next snapshot chunk. It copies the body.
func (s *sending) send(as pieceType, body []byte) {
	s.piece.pieceType = as
	b := s.piece.append(make([]byte, 0, 32+len(body)))
	s.piece.number++
	s.inFlight++
	b = append(b, body...)
	s.t.net.options.Peers.Call(s.node, peer.Snapshot, b, func(answer []byte, err error) {
		if err == nil && len(answer) > 0 && answer[0] == failed {
			err = fmt.Errorf("%w: %s", errRemote, answer[1:])
		}
		s.window <- reply{append([]byte(nil), answer...), err}
	})
}

// wait waits for the reply to the oldest unanswered snapshot chunk.
func (s *sending) wait(timeout time.Duration) (reply, error) {
	late := clock.NewAlarm(s.t.net.options.Clock, timeout)
	defer late.Stop()
	select {
	case r := <-s.window:
		s.inFlight--
		return r, r.err
	case <-late.C:
		return reply{}, ErrTimeout
	case <-s.t.stop:
		return reply{}, raft.ErrTransportShutdown
	}
}
