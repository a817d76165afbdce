package raftnet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/hashicorp/raft"
)

// kind is a request's type. The values are part of the wire format.
type kind byte

const (
	kindAppend     kind = 1
	kindVote       kind = 2
	kindPreVote    kind = 3
	kindTimeoutNow kind = 4
	kindSnapshot   kind = 5 // sent on the peer.Snapshot channel
)

// reader decodes a message. After the first error, all reads return zero values.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) uint() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.bad, r.b = true, nil
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) byte() byte {
	if len(r.b) == 0 {
		r.bad = true
		return 0
	}
	v := r.b[0]
	r.b = r.b[1:]
	return v
}

func (r *reader) bool() bool {
	v := r.byte()
	if v > 1 {
		r.bad = true
	}
	return v == 1
}

// bytes reads a length-prefixed byte string without copying it.
func (r *reader) bytes() []byte {
	n := r.uint()
	if n > uint64(len(r.b)) {
		r.bad, r.b = true, nil
		return nil
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v
}

var errMalformed = errors.New("malformed Raft message")

// end returns an error if decoding failed or bytes remain.
func (r *reader) end() error {
	if r.bad || len(r.b) > 0 {
		return errMalformed
	}
	return nil
}

func appendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

func appendBytes(b, v []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(v))), v...)
}

// entryBytesMin is the smallest encoded entry size, used to validate an entry count before
// allocating.
const entryBytesMin = 5

func appendEntries(b []byte, r *raft.AppendEntriesRequest) []byte {
	b = binary.AppendUvarint(b, r.Term)
	b = binary.AppendUvarint(b, r.PrevLogEntry)
	b = binary.AppendUvarint(b, r.PrevLogTerm)
	b = binary.AppendUvarint(b, r.LeaderCommitIndex)
	b = binary.AppendUvarint(b, uint64(len(r.Entries)))
	for _, l := range r.Entries {
		b = binary.AppendUvarint(b, l.Index)
		b = binary.AppendUvarint(b, l.Term)
		b = append(b, byte(l.Type))
		b = appendBytes(b, l.Data)
		b = appendBytes(b, l.Extensions)
	}
	return b
}

// entriesBytes estimates the encoded size of a request.
func entriesBytes(r *raft.AppendEntriesRequest) int {
	n := 64
	for _, l := range r.Entries {
		n += 32 + len(l.Data) + len(l.Extensions)
	}
	return n
}

// decodeEntries decodes an AppendEntries request, copying all entry data in one allocation.
func decodeEntries(in *reader, from raft.RPCHeader) (*raft.AppendEntriesRequest, error) {
	r := &raft.AppendEntriesRequest{RPCHeader: from, Term: in.uint(),
		PrevLogEntry: in.uint(), PrevLogTerm: in.uint(), LeaderCommitIndex: in.uint()}
	n := in.uint()
	if n > uint64(len(in.b)/entryBytesMin) {
		return nil, errMalformed
	}
	if n > 0 {
		// Copy the data, because Raft retains it (invariant I2 in doc.go).
		in.b = append([]byte(nil), in.b...)
		logs := make([]raft.Log, n)
		r.Entries = make([]*raft.Log, n)
		for i := range logs {
			l := &logs[i]
			l.Index, l.Term, l.Type = in.uint(), in.uint(), raft.LogType(in.byte())
			l.Data, l.Extensions = in.bytes(), in.bytes()
			r.Entries[i] = l
		}
	}
	return r, in.end()
}

func appendVote(b []byte, r *raft.RequestVoteRequest) []byte {
	b = binary.AppendUvarint(b, r.Term)
	b = binary.AppendUvarint(b, r.LastLogIndex)
	b = binary.AppendUvarint(b, r.LastLogTerm)
	return appendBool(b, r.LeadershipTransfer)
}

func appendPreVote(b []byte, r *raft.RequestPreVoteRequest) []byte {
	b = binary.AppendUvarint(b, r.Term)
	b = binary.AppendUvarint(b, r.LastLogIndex)
	return binary.AppendUvarint(b, r.LastLogTerm)
}

// decodeRequest decodes a request's fields. term is set only for a TimeoutNow request.
func decodeRequest(k kind, in *reader, from raft.RPCHeader) (command any, term uint64, err error) {
	switch k {
	case kindAppend:
		command, err = decodeEntries(in, from)
	case kindVote:
		command = &raft.RequestVoteRequest{RPCHeader: from, Term: in.uint(),
			LastLogIndex: in.uint(), LastLogTerm: in.uint(), LeadershipTransfer: in.bool()}
	case kindPreVote:
		command = &raft.RequestPreVoteRequest{RPCHeader: from, Term: in.uint(),
			LastLogIndex: in.uint(), LastLogTerm: in.uint()}
	case kindTimeoutNow:
		command, term = &raft.TimeoutNowRequest{RPCHeader: from}, in.uint()
	default:
		return nil, 0, fmt.Errorf("%w: unknown request kind %d", errMalformed, k)
	}
	if err == nil {
		err = in.end()
	}
	return command, term, err
}

// The first byte of a reply shows whether a Raft response or an error text follows.
const (
	answered = 0
	failed   = 1
)

// appendAnswer encodes Raft's reply, stamped with the given local time (µs).
func appendAnswer(b []byte, response any, at int64) []byte {
	b = append(b, answered)
	switch r := response.(type) {
	case *raft.AppendEntriesResponse:
		b = binary.AppendUvarint(b, r.Term)
		b = binary.AppendUvarint(b, r.LastLog)
		b = appendBool(b, r.Success)
		b = appendBool(b, r.NoRetryBackoff)
		b = binary.AppendUvarint(b, uint64(at))
	case *raft.RequestVoteResponse:
		b = appendBool(binary.AppendUvarint(b, r.Term), r.Granted)
	case *raft.RequestPreVoteResponse:
		b = appendBool(binary.AppendUvarint(b, r.Term), r.Granted)
	case *raft.InstallSnapshotResponse:
		b = appendBool(binary.AppendUvarint(b, r.Term), r.Success)
	}
	return b
}

func appendFailure(b []byte, err error) []byte { return append(append(b, failed), err.Error()...) }

// decodeAnswer decodes a reply into a Raft response and returns the peer's timestamp in µs, or 0 if
// there is none. Remote errors wrap errRemote.
func decodeAnswer(b []byte, into any, from raft.RPCHeader) (at int64, err error) {
	if len(b) > 0 && b[0] == failed {
		return 0, fmt.Errorf("%w: %s", errRemote, b[1:])
	}
	in := &reader{b: b}
	if in.byte() != answered {
		return 0, errMalformed
	}
	switch r := into.(type) {
	case *raft.AppendEntriesResponse:
		*r = raft.AppendEntriesResponse{RPCHeader: from, Term: in.uint(), LastLog: in.uint(),
			Success: in.bool(), NoRetryBackoff: in.bool()}
		at = int64(min(in.uint(), math.MaxInt64))
	case *raft.RequestVoteResponse:
		*r = raft.RequestVoteResponse{RPCHeader: from, Term: in.uint(), Granted: in.bool()}
	case *raft.RequestPreVoteResponse:
		*r = raft.RequestPreVoteResponse{RPCHeader: from, Term: in.uint(), Granted: in.bool()}
	case *raft.InstallSnapshotResponse:
		*r = raft.InstallSnapshotResponse{RPCHeader: from, Term: in.uint(), Success: in.bool()}
	case *raft.TimeoutNowResponse:
		*r = raft.TimeoutNowResponse{RPCHeader: from}
	}
	return at, in.end()
}

var errRemote = errors.New("the other node could not serve the request")
