package mesh

import (
	"encoding/binary"
	"fmt"

	"github.com/thronggrid/throng/shard/peer"
)

type frameType uint8

const (
	frameMessage  frameType = 1
	frameCall     frameType = 2
	frameAnswer   frameType = 3
	frameUnserved frameType = 4 // error reply: the channel has no handler
	frameTooLong  frameType = 5 // error reply: the reply was too large
	framePing     frameType = 6 // body: the sender's clock
	framePong     frameType = 7 // body: the ping's timestamp, then the responder's clock
	frameSecrets  frameType = 8 // body: a proof for each of the sender's secrets; see rotation.go
)

const (
	headBytes = 16
	pingBytes = 8
	pongBytes = 16
)

// head is a frame header.
type head struct {
	length    uint32 // body length
	frameType frameType
	channel   peer.Channel // 0 for pings, pongs and secrets
	call      uint64       // call ID for calls and replies, otherwise 0
}

func (h head) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, h.length)
	b = append(b, byte(h.frameType), byte(h.channel), 0, 0)
	return binary.BigEndian.AppendUint64(b, h.call)
}

// decodeHead decodes and validates a frame header.
func decodeHead(b []byte) (head, error) {
	h := head{
		length:    binary.BigEndian.Uint32(b),
		frameType: frameType(b[4]),
		channel:   peer.Channel(b[5]),
		call:      binary.BigEndian.Uint64(b[8:]),
	}
	switch h.frameType {
	case frameMessage:
		if h.call != 0 {
			return h, fmt.Errorf("a one-way message has call ID %d", h.call)
		}
	case frameCall, frameAnswer:
	case frameUnserved, frameTooLong:
		if h.length != 0 {
			return h, fmt.Errorf("a frame that must be empty has %d bytes", h.length)
		}
	case framePing, framePong:
		want := uint32(pingBytes)
		if h.frameType == framePong {
			want = pongBytes
		}
		if h.length != want || h.channel != 0 || h.call != 0 {
			return h, fmt.Errorf("a ping or pong has %d bytes, channel %d, call %d",
				h.length, h.channel, h.call)
		}
		return h, nil
	case frameSecrets:
		isWhole := h.length%proofBytes == 0 && h.length <= secretsMax*proofBytes
		if !isWhole || h.channel != 0 || h.call != 0 {
			return h, fmt.Errorf("the proofs of secrets have %d bytes, channel %d, call %d",
				h.length, h.channel, h.call)
		}
		return h, nil
	default:
		return h, fmt.Errorf("unknown frame type %d", h.frameType)
	}
	if h.length > peer.BodyBytesMax {
		return h, fmt.Errorf("a body of %d bytes, at most %d are allowed",
			h.length, peer.BodyBytesMax)
	}
	if h.channel == 0 || h.channel >= peer.ChannelsEnd {
		return h, fmt.Errorf("unknown channel %d", h.channel)
	}
	if h.frameType != frameMessage && h.call == 0 {
		return h, fmt.Errorf("a call or reply has no ID")
	}
	return h, nil
}
