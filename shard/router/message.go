package router

import (
	"encoding/binary"
	"errors"
)

// Messages between routers use fixed-size big-endian integers:
//
//	request batch        u8 batchMessage, u8 is internal, u32 client, u32 batch
//	  for each request   u8 level, u32 length, slot.Command (no request ID in a query)
//	leader announcement  u8 leadsMessage
//	  for each shard     u16 shard, u64 term
//	outcomes             u64 grid.Origin of the receiver
//	  for each outcome   u32 client, u32 batch, u32 index, u32 length, u8 status, body
//	body of a refusal    u8 outcome is unknown, u32 leader, u64 term, u16 shard
//
// Releases without slot migration omit a refusal's shard, because their slot tables cannot differ.
const (
	batchMessage = 1
	leadsMessage = 2

	requestsHeadBytes = 10
	requestHeadBytes  = 5
	outcomeHeadBytes  = 16

	// command marks a request as a write. It is sent in the byte that holds a read's consistency
	// level.
	command = 0xff
	// refused is the status of a request that was rejected because the node is not the shard's
	// leader.
	refused = 0xfd
	// refusalBytes is the length of a "not the leader" reply.
	refusalBytes = 16
)

var errShort = errors.New("truncated router message")

// itemID identifies a forwarded request by its client, its batch and its index in the batch.
type itemID struct{ client, batch, place uint32 }

func appendHead(b []byte, internal bool, client, batch uint32) []byte {
	flag := byte(0)
	if internal {
		flag = 1
	}
	b = append(b, batchMessage, flag)
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, client), batch)
}

// readHead decodes the header of a batch of forwarded requests, and returns the remaining bytes.
func readHead(b []byte) (internal bool, client, batch uint32, rest []byte, err error) {
	if len(b) < requestsHeadBytes {
		return false, 0, 0, nil, errShort
	}
	return b[1] != 0, binary.BigEndian.Uint32(b[2:]), binary.BigEndian.Uint32(b[6:]),
		b[requestsHeadBytes:], nil
}

// readRequest decodes the next request in a batch message.
func readRequest(b []byte) (level byte, request, rest []byte, err error) {
	if len(b) < requestHeadBytes {
		return 0, nil, nil, errShort
	}
	n := uint64(binary.BigEndian.Uint32(b[1:]))
	if uint64(len(b)-requestHeadBytes) < n {
		return 0, nil, nil, errShort
	}
	end := requestHeadBytes + int(n)
	return b[0], b[requestHeadBytes:end], b[end:], nil
}

// beginOutcome appends the header for the result of request n. endOutcome fills in the result's
// length later.
func beginOutcome(b []byte, n itemID) []byte {
	b = binary.BigEndian.AppendUint32(b, n.client)
	b = binary.BigEndian.AppendUint32(b, n.batch)
	b = binary.BigEndian.AppendUint32(b, n.place)
	return append(b, 0, 0, 0, 0)
}

// endOutcome writes the length of a request's result into the header before it. The result is
// b[from:].
func endOutcome(b []byte, from int) []byte {
	binary.BigEndian.PutUint32(b[from-4:], uint32(len(b)-from))
	return b
}

// readOutcome decodes the next request's result from a reply message. The returned body starts with
// a status byte.
func readOutcome(b []byte) (n itemID, body, rest []byte, err error) {
	if len(b) < outcomeHeadBytes {
		return n, nil, nil, errShort
	}
	n.client, n.batch = binary.BigEndian.Uint32(b), binary.BigEndian.Uint32(b[4:])
	n.place = binary.BigEndian.Uint32(b[8:])
	size := uint64(binary.BigEndian.Uint32(b[12:]))
	if size == 0 || uint64(len(b)-outcomeHeadBytes) < size {
		return n, nil, nil, errShort
	}
	end := outcomeHeadBytes + int(size)
	return n, b[outcomeHeadBytes:end], b[end:], nil
}

func appendRefusal(b []byte, unknown bool, number int, l leadership) []byte {
	flag := byte(0)
	if unknown {
		flag = 1
	}
	b = binary.BigEndian.AppendUint32(append(b, refused, flag), l.node())
	b = binary.BigEndian.AppendUint64(b, l.term())
	return binary.BigEndian.AppendUint16(b, uint16(number))
}

// readRefusal decodes a "not the leader" reply.
func readRefusal(b []byte) (unknown bool, number int, l leadership, err error) {
	if len(b) < refusalBytes {
		return false, 0, 0, errShort
	}
	number = int(binary.BigEndian.Uint16(b[14:]))
	node, term := binary.BigEndian.Uint32(b[2:]), binary.BigEndian.Uint64(b[6:])
	return b[1] != 0, number, leads(node&(1<<nodeBits-1), term), nil
}
