package pack

// An Identity distinguishes an object from all others in the process. Only its address matters.
type Identity struct{ _ byte }

// Version identifies the content of a section, which is a run of encoded values (see
// Encoder.Section). Within one process, sections with equal versions encode to equal bytes. A nil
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
