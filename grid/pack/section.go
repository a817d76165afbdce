package pack

// An Identity distinguishes an object from all others in the process. Only its address matters.
type Identity struct{ _ byte }

// Version identifies the content of a section, which is a run of encoded values (see
// Encoder.Section). Within one process, sections with equal versions decode to equal states. A nil
// Owner means that the content is unknown.
type Version struct {
	Owner  *Identity
	Number uint64
}

// A SectionWriter receives values from an Encoder, and can skip sections that it has seen before.
type SectionWriter interface {
	// Value receives one complete encoded value. It must not retain the bytes.
	Value([]byte) error
	// Section calls encode, unless the writer already has the values of the given version.
	Section(v Version, encode func())
}

// NewSectionEncoder returns an encoder that passes each value to w, without buffering.
func NewSectionEncoder(w SectionWriter) *Encoder {
	e := NewEncoder(valueWriter{w})
	e.sections, e.flushAt = w, 0
	return e
}

// valueWriter removes the length prefix from chunks that hold one value each.
type valueWriter struct{ SectionWriter }

func (w valueWriter) Write(b []byte) (int, error) { return len(b), w.Value(b[headBytes:]) }

// Section calls encode, which writes values to e, unless e's SectionWriter already has that version
// of the values. Sections may be nested. They do not change the encoding.
func (e *Encoder) Section(v Version, encode func()) {
	if e.sections == nil {
		encode()
		return
	}
	e.sections.Section(v, encode)
}

// A BlockWriter is a SectionWriter that recognises values by their segment.Sum, even if another
// process wrote them.
type BlockWriter interface {
	// Block calls load for the given number of bytes, unless the writer has values with that sum.
	Block(sum [16]byte, size int, load func() []byte) error
}

// Block writes the encoded values that load returns, unless e's BlockWriter already has them.
func (e *Encoder) Block(sum [16]byte, size int, load func() []byte) {
	if w, is := e.sections.(BlockWriter); is {
		e.Fail(w.Block(sum, size, load))
		return
	}
	e.Values(load())
}

// Changes describes a section that can be written as an earlier version and the changes since.
type Changes struct {
	Version Version
	Oldest  uint64              // the lowest version number that Since accepts
	Whole   func()              // writes the section
	Since   func(number uint64) // writes the changes since an earlier version of the same owner
}

// An Extender can add changes to a section that it already has.
type Extender interface {
	// Extend calls one of the two functions, or neither if it has the current version.
	Extend(Changes)
}

// UseExtender enables Extend. The encoding then depends on what x has seen before.
func (e *Encoder) UseExtender(x Extender) { e.extender = x }

// Extends reports whether Extend may be called.
func (e *Encoder) Extends() bool { return e.extender != nil }

// Extend writes a section, or only its changes.
func (e *Encoder) Extend(c Changes) { e.extender.Extend(c) }
