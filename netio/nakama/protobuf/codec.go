package protobuf

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

// depthMax limits message nesting, which also rejects recursive types.
const depthMax = 8

// Codec writes and reads one type of struct.
type Codec struct{ fields []field } // sorted by field number

// field describes one struct field.
type field struct {
	number protowire.Number
	index  []int // the index path for reflect.Value.FieldByIndex
	shape
	omitted bool // a zero value is not encoded
}

// shape describes how a Go type is encoded.
type shape struct {
	form    form
	wire    protowire.Type
	wrapped bool   // uses a wrapper message such as StringValue
	message *Codec // the nested codec, for structs
	element *shape // the element encoding, for lists and maps
	limit   int    // the longest list that is decoded; 0 for no limit
}

// keyShape is the encoding of map keys.
var keyShape = &shape{form: text, wire: protowire.BytesType}

// form is the category of an encoded value.
type form uint8

const (
	text form = iota
	octets
	truth
	signed
	unsigned
	double
	timeText // a Timestamp that is held as RFC 3339 text
	instant
	object
	message
	list
	dictionary
)

var (
	timeType   = reflect.TypeFor[time.Time]()
	bytesType  = reflect.TypeFor[[]byte]()
	objectType = reflect.TypeFor[map[string]any]()
)

// New returns the codec for a struct type. Fields with invalid tags are omitted and reported in the
// error.
func New(t reflect.Type) (*Codec, error) { return newCodec(t, "pb", 0) }

// newCodec builds the codec for a message at the given nesting depth. It reads field numbers from
// the struct tags with the given key.
func newCodec(t reflect.Type, key string, depth int) (*Codec, error) {
	if depth >= depthMax {
		return nil, fmt.Errorf("%s is nested %d messages deep, or contains itself", t, depth)
	}
	c := new(Codec)
	var faults []error
	numbers := make(map[string]string) // numbers that embedding structs assign, by JSON name
	for _, f := range reflect.VisibleFields(t) {
		if f.Anonymous {
			addNumbers(numbers, f.Tag.Get(key))
		}
		if f.Anonymous || !f.IsExported() || f.Tag.Get(key) == "-" {
			continue
		}
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		made, err := newField(&f, key, numbers[name], depth)
		delete(numbers, name)
		if err == nil && c.find(made.number) != nil {
			err = fmt.Errorf("has the number %d of another field", made.number)
		}
		if err != nil {
			faults = append(faults, fmt.Errorf("%s.%s: %w", t, f.Name, err))
			continue
		}
		c.fields = append(c.fields, made)
	}
	for name := range numbers {
		faults = append(faults, fmt.Errorf("%s: an embedded struct has no field %q to renumber: "+
			`use a tag such as %s:"limit=2,cursor=4"`, t, name, key))
	}
	slices.SortFunc(c.fields, func(a, b field) int { return cmp.Compare(a.number, b.number) })
	return c, errors.Join(faults...)
}

// addNumbers parses the tag of an embedded struct, such as "limit=2,cursor=4". It keeps existing
// entries, which come from a struct further out.
func addNumbers(numbers map[string]string, tag string) {
	for pair := range strings.SplitSeq(tag, ",") {
		if name, number, _ := strings.Cut(pair, "="); name != "" {
			numbers[name] = cmp.Or(numbers[name], number)
		}
	}
}

// ErrLongList is wrapped by the error for a list that exceeds the limit of LimitLists.
var ErrLongList = errors.New("send fewer at a time")

// LimitLists makes Read reject a list of more than n messages, because many empty messages use far
// more memory than their encoding. Call it before the codec is used.
func (c *Codec) LimitLists(n int) {
	for i := range c.fields {
		s := &c.fields[i].shape
		if s.form == list && s.element.form == message {
			s.limit = n
		}
		if nested := cmp.Or(s.element, s).message; nested != nil {
			nested.LimitLists(n)
		}
	}
}

// newField describes a struct field. If renumbered is set, it replaces the number in the tag.
func newField(f *reflect.StructField, key, renumbered string, depth int) (field, error) {
	text, option, _ := strings.Cut(f.Tag.Get(key), ",")
	n, err := strconv.ParseInt(cmp.Or(renumbered, text), 10, 32)
	number := protowire.Number(n)
	if err != nil || !number.IsValid() {
		return field{}, fmt.Errorf("the tag %s:%q has no number: use the field's number from the "+
			".proto file, or the next free number for a new field", key, f.Tag.Get(key))
	}
	wrapped := option == "value"
	if key = "pb"; option != "" && !wrapped {
		key = option
	}
	s, err := shapeOf(f.Type, wrapped, key, depth)
	if err != nil {
		return field{}, err
	}
	if option == "time" && f.Type.Kind() == reflect.String {
		s.form = timeText
	}
	_, options, _ := strings.Cut(f.Tag.Get("json"), ",")
	omitted := strings.Contains(options, "omitzero") ||
		strings.Contains(options, "omitempty") && f.Type.Kind() != reflect.Struct
	return field{number: number, index: f.Index, shape: s,
		omitted: omitted || s.form < instant && !s.wrapped}, nil
}

// shapeOf returns the protobuf encoding for a Go type.
func shapeOf(t reflect.Type, wrapped bool, key string, depth int) (s shape, err error) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
		if !wrapped && t.Kind() != reflect.Struct {
			return s, errors.New(`pointer to a non-message type: add ",value" to the tag`)
		}
	}
	s = shape{wire: protowire.BytesType, wrapped: wrapped}
	switch kind := t.Kind(); {
	case t == timeType:
		s.form = instant
	case t == bytesType:
		s.form = octets
	case t == objectType:
		s.form = object
	case kind == reflect.String:
		s.form = text
	case kind == reflect.Bool:
		s.form, s.wire = truth, protowire.VarintType
	case kind >= reflect.Int && kind <= reflect.Int64:
		s.form, s.wire = signed, protowire.VarintType
	case kind >= reflect.Uint && kind <= reflect.Uint64:
		s.form, s.wire = unsigned, protowire.VarintType
	case kind == reflect.Float64:
		s.form, s.wire = double, protowire.Fixed64Type
	case kind == reflect.Struct:
		s.form = message
		s.message, err = newCodec(t, key, depth+1)
	case kind == reflect.Slice, kind == reflect.Map && t.Key().Kind() == reflect.String:
		if s.form = list; kind == reflect.Map {
			s.form = dictionary
		}
		s.element = new(shape)
		*s.element, err = shapeOf(t.Elem(), false, key, depth+1)
		if s.form == list && s.element.wire != protowire.BytesType || s.element.form >= list {
			err = fmt.Errorf("unsupported field type %s", t)
		}
	default:
		err = fmt.Errorf("unsupported field type %s", t)
	}
	if wrapped && s.form >= instant {
		err = fmt.Errorf("there is no wrapper for a %s", t)
	}
	return s, err
}

// find returns the field with number n, or nil.
func (c *Codec) find(n protowire.Number) *field {
	for i := range c.fields {
		if c.fields[i].number == n {
			return &c.fields[i]
		}
	}
	return nil
}
