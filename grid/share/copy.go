package share

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"math"
	"reflect"
	"slices"
	"unicode/utf8"
)

// The errors of Copy.Apply. After either, the client sends OpBinary to get a whole frame.
var (
	ErrGap       = errors.New("an earlier frame of the shared state was lost")
	ErrMalformed = errors.New("the frame of the shared state is malformed")
)

// Copy is what a client has of a match's shared state. The zero value is empty. Assigning a Copy
// takes a snapshot, which later frames do not change.
type Copy struct {
	Tick int64 // the tick of the latest frame
	Time int64 // the server's time at that tick, in Unix milliseconds

	epoch uint64
	scale float64
	root  value
}

// JSON returns an object with a member for each part.
func (c Copy) JSON() []byte {
	if c.root == nil {
		return []byte("{}")
	}
	return c.root.appendJSON(nil, c.scale)
}

// Decode stores the parts in a new value, as json.Unmarshal does.
func (c Copy) Decode(into any) error { return json.Unmarshal(c.JSON(), into) }

// Apply applies a binary frame, and reports whether the parts have changed. After an error, the
// copy is as it was.
func (c *Copy) Apply(frame []byte) (changed bool, _ error) {
	p := patcher{in: frame}
	next := Copy{epoch: p.uint(), Tick: int64(p.uint()), Time: int64(p.uint()), scale: c.scale}
	old := c.root
	if age := int64(p.uint()); age == 0 {
		rate, decimals := p.uint(), p.uint()
		p.require(rate > 0 && decimals <= DecimalsMax)
		old, next.scale = nil, math.Pow10(int(decimals))
	} else if old == nil || next.epoch != c.epoch || next.Tick+1-age != c.Tick {
		return false, ErrGap
	}
	p.out = make([]byte, 0, len(c.root))
	if p.value(opObject, old, 0); p.bad || len(p.in) > 0 {
		return false, ErrMalformed
	}
	next.root = p.out
	changed = !bytes.Equal(c.root, next.root) || c.scale != next.scale
	if changed && c.root != nil && (old == nil || len(c.root) == len(next.root) && p.sought) {
		var before, after any // perhaps only the order of keys differs
		changed = cmp.Or(c.Decode(&before), next.Decode(&after)) != nil ||
			!reflect.DeepEqual(before, after)
	}
	*c = next
	return changed, nil
}

// patcher builds a value from an old one and an untrusted patch.
type patcher struct {
	in, out     []byte
	bad, sought bool
}

func (p *patcher) require(ok bool) bool {
	p.bad = p.bad || !ok
	return !p.bad
}

func (p *patcher) uint() uint64 {
	x, n := binary.Uvarint(p.in)
	if !p.require(n > 0 && n <= 8 && x < 1<<53) {
		return 0
	}
	p.in = p.in[n:]
	return x
}

func (p *patcher) take(n uint64) (b []byte) {
	if p.require(n <= uint64(len(p.in))) {
		b, p.in = p.in[:n], p.in[n:]
	}
	return b
}

func (p *patcher) text() {
	text := p.take(p.uint())
	p.require(utf8.Valid(text))
	p.out = appendText(p.out, text)
}

func (p *patcher) value(kind byte, old value, depth int) {
	switch kind {
	case opNull, opFalse, opTrue:
		p.out = append(p.out, kind)
	case opUnits, opAdd:
		zigzag := int64(p.uint())
		units := zigzag>>1 ^ -(zigzag & 1)
		if kind == opAdd && p.require(old.is(opUnits)) {
			units += old.units()
		}
		p.out = binary.AppendVarint(append(p.out, opUnits), units)
	case opFloat:
		if b := p.take(8); b != nil {
			p.require(math.Abs(math.Float64frombits(binary.LittleEndian.Uint64(b))) < math.Inf(1))
			p.out = append(append(p.out, kind), b...)
		}
	case opText:
		p.out = append(p.out, kind)
		p.text()
	default:
		if p.require((kind == opObject || kind == opArray) && depth <= DepthMax) {
			p.container(kind, old, depth+1)
		}
	}
}

func (p *patcher) container(kind byte, from value, depth int) {
	var old []member
	if from.is(kind) {
		old = slices.Collect(from.members)
	}
	start, at, rekeyed := len(p.out), uint64(0), false
	p.out = append(p.out, kind, 0, 0, 0, 0)
	next := func() (v value) { // consumes an old member, and writes its key
		if p.require(at < uint64(len(old)) && old[at].value != nil) {
			if kind == opObject {
				p.out = appendText(p.out, old[at].key)
			}
			v, old[at].value, at = old[at].value, nil, at+1
		}
		return v
	}
	for op := opSeek; op > opCut && p.require(len(p.out) <= 2*PlayerBytesMax); {
		head := p.uint()
		kept := head >> kindBits
		if op = byte(head % (1 << kindBits)); op == opEnd {
			kept = uint64(len(old)) - at
		}
		for ; kept > 0 && !p.bad; kept-- {
			v := next()
			p.out = append(p.out, v...)
		}
		switch {
		case op <= opCut:
		case kind == opObject && op == opSeek:
			at, p.sought = p.uint(), true
			p.require(at < uint64(len(old)))
		case kind == opObject && op == opKey:
			p.text()
			p.value(byte(min(p.uint(), 0xff)), nil, depth)
			rekeyed = true
		case kind == opArray && at == uint64(len(old)):
			p.value(op, nil, depth)
		default:
			p.value(op, next(), depth)
		}
	}
	v := value(p.out[start:])
	if v.seal(); rekeyed && !p.bad {
		_, p.bad = v.duplicate()
	}
}
