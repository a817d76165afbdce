package oldcursor

// The ids of gob's built-in types that are encoded as a number.
const boolType, intType, uintType = 1, 2, 3

// structTag is the first number in the definition of a struct type.
const structTag = 3

// structType is a struct's definition in a gob stream.
type structType struct {
	name   string
	fields []field
}

type field struct {
	name   string
	typeID int64
}

// decode reads a gob stream that consists of type definitions and one struct. It returns nil if
// the stream is invalid.
func decode(b []byte) (c Cursor, typeName string) {
	types := map[int64]*structType{}
	for stream := (reader{rest: b}); ; {
		message := reader{rest: stream.bytes()}
		switch id := message.int(); {
		case id >= 0: // a value; a negative id starts a definition
			if types[id] != nil {
				c = message.value(types[id], types)
			}
			if c == nil || message.failed || len(message.rest)+len(stream.rest) > 0 {
				return nil, ""
			}
			return c, types[id].name
		case message.uint() == structTag:
			types[-id] = message.definition()
		}
		if message.failed {
			return nil, ""
		}
	}
}

// reader reads gob's primitive values. After a failure, every read returns zero.
type reader struct {
	rest   []byte
	failed bool
}

func (r *reader) fail() { r.rest, r.failed = nil, true }

func (r *reader) take(n uint64) (b []byte) {
	if n > uint64(len(r.rest)) {
		r.fail()
		return nil
	}
	b, r.rest = r.rest[:n], r.rest[n:]
	return b
}

// uint reads one byte below 128, or a negated byte count followed by a big-endian number.
func (r *reader) uint() (n uint64) {
	b := r.take(1)
	if len(b) == 1 && b[0] >= 128 {
		b = r.take(uint64(-b[0]))
	}
	for _, digit := range b {
		n = n<<8 | uint64(digit)
	}
	return n
}

func (r *reader) int() int64 {
	n := r.uint()
	return int64(n>>1) ^ -int64(n&1)
}

func (r *reader) bytes() []byte { return r.take(r.uint()) }

func (r *reader) expect(n uint64) {
	if r.uint() != n {
		r.fail()
	}
}

// nameAndType reads the pair that describes a type or one of its fields.
func (r *reader) nameAndType() (f field) {
	r.expect(1)
	f.name = string(r.bytes())
	r.expect(1)
	f.typeID = r.int()
	r.expect(0)
	return f
}

func (r *reader) definition() *structType {
	r.expect(1)
	t := &structType{name: r.nameAndType().name}
	r.expect(1)
	for n := r.uint(); n > 0 && !r.failed; n-- {
		t.fields = append(t.fields, r.nameAndType())
	}
	return t
}

// value reads a struct. Its fields may be structs of the nested types, but only one level deep.
func (r *reader) value(t *structType, nested map[int64]*structType) Cursor {
	c, fields := Cursor{}, t.fields
	for step := r.uint(); step != 0; step = r.uint() { // the distance to the next nonzero field
		if step > uint64(len(fields)) {
			r.fail()
			break
		}
		f := fields[step-1]
		switch fields = fields[step:]; {
		case f.typeID == intType:
			c[f.name] = r.int()
		case f.typeID == boolType || f.typeID == uintType:
			c[f.name] = int64(r.uint())
		case nested[f.typeID] != nil:
			c[f.name] = r.value(nested[f.typeID], nil)
		default: // a string, a byte slice, or a type that encodes itself, such as a UUID
			c[f.name] = string(r.bytes())
		}
	}
	return c
}
