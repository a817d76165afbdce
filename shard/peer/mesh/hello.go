package mesh

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid"
)

// The supported versions of the protocol between nodes.
const (
	versionMin = 1
	versionTLS = 2 // always uses TLS, and binds the proofs to its session
	versionMax = versionTLS
)

const (
	prefaceBytes = 8  // size of the first part of a hello message, the same in all versions
	helloFixed   = 96 // size of a hello message without its first part and address
	helloMax     = helloFixed + AddressBytesMax
	nonceBytes   = 24

	generationMax  = 1<<24 - 1
	numberMax      = 1<<24 - 1 // the largest node number that fits in a grid.Origin
	incarnationMax = 1<<40 - 1
	clockMax       = 1 << 53 // largest valid timestamp in µs; keeps sums from overflowing
)

// magic is the first four bytes of every hello message.
const magic = "ThPr"

// A purpose identifies the type of traffic that a connection carries.
type purpose uint8

const (
	forMain purpose = 0 // carries all channels except Snapshot
	forBulk purpose = 1 // carries the Snapshot channel
	forAsk  purpose = 2 // carries a single call made with Ask
)

// A hello is the first handshake message that each side sends.
type hello struct {
	versionMin, versionMax uint8

	purpose     purpose
	number      uint32 // the sender's node number, or 0 if it has not joined
	cluster     grid.ID
	generation  uint32 // number of the sender's latest forced cluster recovery
	incarnation uint64
	levelMin    uint64 // always 0, so that the newer node refuses, and explains the upgrade
	levelMax    uint64
	clock       int64  // the sender's time, in Unix microseconds
	instance    uint64 // random ID of the sender's process
	last        uint64 // ID of the sender's previous connection of this type to the peer
	nonce       [nonceBytes]byte
	address     string // the sender's advertised address
}

func (h *hello) origin() grid.Origin { return grid.OriginOf(h.number, h.incarnation) }

// connection derives a connection's ID from the nonce in the dialer's hello.
func (h *hello) connection() uint64 { return binary.BigEndian.Uint64(h.nonce[:]) }

func (h *hello) encode() []byte {
	b := append(make([]byte, 0, prefaceBytes+helloMax), magic...)
	b = append(b, h.versionMin, h.versionMax)
	b = binary.BigEndian.AppendUint16(b, uint16(helloFixed+len(h.address)))
	b = binary.BigEndian.AppendUint32(b, uint32(h.purpose)<<24|h.generation)
	b = binary.BigEndian.AppendUint32(b, h.number)
	b = append(b, h.cluster[:]...)
	for _, v := range [...]uint64{h.incarnation, h.levelMin, h.levelMax, uint64(h.clock),
		h.instance, h.last} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	b = append(b, h.nonce[:]...)
	return append(b, h.address...)
}

// errGarbage means that the remote process does not speak the protocol between nodes.
var errGarbage = errors.New("the remote process is not a cluster node")

// An errVersion means that the peer has no protocol version in common with this node.
type errVersion struct{ min, max uint8 }

func (e errVersion) Error() string {
	return fmt.Sprintf("it speaks versions %d to %d of the protocol between nodes, "+
		"this node %d to %d", e.min, e.max, versionMin, versionMax)
}

// readHello reads the peer's first handshake message, and also returns the raw bytes. It fails with
// errGarbage, an errVersion or an I/O error.
func readHello(r io.Reader) (hello, []byte, error) {
	raw := make([]byte, prefaceBytes, prefaceBytes+helloMax)
	if _, err := io.ReadFull(r, raw); err != nil {
		return hello{}, nil, err
	}
	size, err := decodePreface(raw)
	if err != nil {
		return hello{}, nil, err
	}
	raw = raw[:prefaceBytes+size]
	if _, err := io.ReadFull(r, raw[prefaceBytes:]); err != nil {
		return hello{}, nil, err
	}
	h, err := decodeHello(raw)
	return h, raw, err
}

// decodePreface validates the magic bytes and protocol versions at the start of a hello message. It
// returns the length of the rest of the message.
func decodePreface(b []byte) (int, error) {
	if !bytes.Equal(b[:len(magic)], []byte(magic)) {
		return 0, errGarbage
	}
	low, high, size := b[4], b[5], int(binary.BigEndian.Uint16(b[6:]))
	switch {
	case low > high:
		return 0, errGarbage
	case low > versionMax || high < versionMin:
		return 0, errVersion{low, high}
	case size < helloFixed || size > helloMax:
		return 0, errGarbage
	}
	return size, nil
}

// decodeHello decodes a complete hello message. The caller has already checked its magic bytes,
// versions and length.
func decodeHello(raw []byte) (hello, error) {
	b := raw[prefaceBytes:]
	h := hello{versionMin: raw[4], versionMax: raw[5], purpose: purpose(b[0])}
	h.generation = binary.BigEndian.Uint32(b) & generationMax
	h.number = binary.BigEndian.Uint32(b[4:])
	copy(h.cluster[:], b[8:])
	b = b[24:]
	for i, at := range [...]*uint64{&h.incarnation, &h.levelMin, &h.levelMax} {
		*at = binary.BigEndian.Uint64(b[8*i:])
	}
	h.clock = int64(binary.BigEndian.Uint64(b[24:]))
	h.instance = binary.BigEndian.Uint64(b[32:])
	h.last = binary.BigEndian.Uint64(b[40:])
	copy(h.nonce[:], b[48:])
	h.address = string(b[48+nonceBytes:])
	if h.purpose > forAsk || h.number > numberMax || h.incarnation > incarnationMax ||
		h.levelMin > h.levelMax || h.clock < 0 || h.clock > clockMax {
		return h, errGarbage
	}
	return h, nil
}
