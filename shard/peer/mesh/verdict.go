package mesh

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"unicode/utf8"

	"github.com/thronggrid/throng/shard/peer"
)

// A role identifies the dialling or the accepting side of a connection. The handshake HMAC covers
// the role, so a node never accepts its own HMAC echoed by an attacker.
type role byte

const (
	dialler  role = 'd'
	accepter role = 'a'
)

const (
	verdictFixed = 12 // size of an encoded verdict without its text and HMAC
	proofBytes   = sha256.Size
)

// A verdict is each side's second handshake message. It accepts or refuses the connection. Its
// HMAC, the proof, shows that the sender knows the cluster secret and saw the same two hello
// messages.
type verdict struct {
	reason peer.Reason // why the connection is refused, or 0 if it is accepted
	clock  int64       // the sender's time, in Unix microseconds
	text   string
	key    []byte // the key that matched this message's HMAC, once received
}

// encode serializes the verdict and appends its HMAC. If proven is false, the peer has failed to
// authenticate, and gets zeros in place of the HMAC.
func (v *verdict) encode(key []byte, r role, hellos [2][]byte, proven bool) []byte {
	b := make([]byte, 0, verdictFixed+len(v.text)+proofBytes)
	b = binary.BigEndian.AppendUint16(b, uint16(v.reason))
	b = binary.BigEndian.AppendUint16(b, uint16(len(v.text)))
	b = binary.BigEndian.AppendUint64(b, uint64(v.clock))
	b = append(b, v.text...)
	if !proven {
		return append(b, make([]byte, proofBytes)...)
	}
	return append(b, proof(key, r, hellos, b)...)
}

// proof returns the HMAC that authenticates a handshake. It covers the sender's role, both hello
// messages and the sender's verdict. Each hello contains its own length, so the input is
// unambiguous.
func proof(key []byte, r role, hellos [2][]byte, verdict []byte) []byte {
	m := hmac.New(sha256.New, key)
	m.Write([]byte{byte(r)})
	m.Write(hellos[0])
	m.Write(hellos[1])
	m.Write(verdict)
	return m.Sum(nil)
}

// readVerdict reads the handshake message in which the peer accepts or refuses the connection. It
// reports whether the message's HMAC is valid for any of the keys. It fails with errGarbage or an
// I/O error.
func readVerdict(rd io.Reader, r role, hellos [2][]byte, keys ...[]byte) (
	v verdict, ok bool, err error,
) {
	raw := make([]byte, verdictFixed, verdictFixed+textBytesMax+proofBytes)
	if _, err = io.ReadFull(rd, raw); err != nil {
		return v, false, err
	}
	v.reason = peer.Reason(binary.BigEndian.Uint16(raw))
	size := int(binary.BigEndian.Uint16(raw[2:]))
	v.clock = int64(binary.BigEndian.Uint64(raw[4:]))
	if v.reason >= peer.ReasonsEnd || size > textBytesMax || v.clock < 0 || v.clock > clockMax {
		return v, false, errGarbage
	}
	raw = raw[:verdictFixed+size+proofBytes]
	if _, err = io.ReadFull(rd, raw[verdictFixed:]); err != nil {
		return v, false, err
	}
	said := raw[:verdictFixed+size]
	v.text = string(said[verdictFixed:])
	if !utf8.ValidString(v.text) {
		return v, false, errGarbage
	}
	for _, key := range keys {
		if hmac.Equal(raw[verdictFixed+size:], proof(key, r, hellos, said)) {
			v.key = key
			return v, true, nil
		}
	}
	return v, false, nil
}
