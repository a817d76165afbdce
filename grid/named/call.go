package named

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/pack"
)

// OpCall is the op code of calls, which are named messages that get an answer, and of the answers.
const OpCall = -6

// The limits of calls.
const (
	CallerBytesMax = 36 // length of the name that a client gives itself
	CallsMax       = 32 // calls of one client that have no answer yet
)

// Call is the array [caller, number, oldest, name, value].
type Call struct {
	Caller string // random, and the same for all of a client's calls to one match
	Number uint64 // counts the caller's calls from 1
	Oldest uint64 // the lowest number for which the caller still waits

	message []byte // the name and the value, without an array's head
	isJSON  bool
}

var errCallShape = errors.New("a call must be the array [caller, number, oldest, name, value]")

// ParseCall reads a call in either format, except for its name and value. The result may refer to
// data.
func ParseCall(data []byte) (c Call, err error) {
	c.isJSON = isJSON(data)
	if c.isJSON {
		data, err = fromJSON(data)
		if err != nil {
			return Call{}, err
		}
	}
	in := pack.NewCursor(data)
	fields := in.Array()
	c.Caller = string(in.String())
	c.Number = in.Uint()
	c.Oldest = in.Uint()
	c.message = in.Rest()
	switch {
	case in.Err() != nil || fields != 5:
		return Call{}, errCallShape
	case checkName(c.Caller) != nil || len(c.Caller) > CallerBytesMax:
		return Call{}, fmt.Errorf("a call's caller must be text of 1 to %d bytes", CallerBytesMax)
	case c.Oldest < 1 || c.Number < c.Oldest || c.Number > numberMax:
		return Call{}, errors.New("a call's numbers must be in order: 1, oldest, number, 2^53")
	}
	return c, nil
}

// numberMax is the highest number that JSON holds exactly.
const numberMax = 1 << 53

// Fingerprint differs for calls with other names or values.
func (c Call) Fingerprint() uint64 { return xxhash.Sum64(c.message) }

// Encode returns the data of the call, given a message from Encode or EncodeJSON.
func (c Call) Encode(message []byte) []byte {
	b := pack.AppendString(pack.AppendArray(nil, 5), c.Caller)
	b = pack.AppendUint(pack.AppendUint(b, c.Number), c.Oldest)
	return append(b, message[1:]...)
}

// ParseInput reads the name and the value of a named message or a call.
func ParseInput(op int64, data []byte) (Message, error) {
	switch op {
	case OpCode:
		return Parse(data)
	case OpCall:
		c, err := ParseCall(data)
		if err != nil {
			return Message{}, err
		}
		return Parse(append(pack.AppendArray(nil, 2), c.message...))
	}
	return Message{}, ErrOpCode(op)
}

// ErrOpCode returns the error for match data that is not a named message.
func ErrOpCode(op int64) error {
	return fmt.Errorf("the match takes named messages, not the op code %d", op)
}

// Outcome is the result of a call. Saved matches hold it.
type Outcome struct {
	Value   []byte // in MessagePack; empty for nil
	Error   string // why the call has failed, or ""
	Unknown bool   // the call may have taken effect despite the error
}

// Failure returns the outcome of a call that has failed.
func Failure(text string) Outcome { return Outcome{Error: errorText(text)} }

// Success returns the outcome of a call, given its answer as a message from Encode or EncodeJSON.
func Success(message []byte) Outcome {
	in := pack.NewCursor(message)
	in.Array()
	in.Skip()
	return Outcome{Value: in.Rest()}
}

// Answer returns [caller, number, value] or [caller, number, nil, error text, unknown], in the
// format of the call.
func (c Call) Answer(o Outcome) []byte {
	fields := 3
	if o.Error != "" {
		fields = 5
	}
	b := pack.AppendUint(pack.AppendString(pack.AppendArray(nil, fields), c.Caller), c.Number)
	if len(o.Value) == 0 {
		b = pack.AppendNil(b)
	}
	b = append(b, o.Value...)
	if o.Error != "" {
		b = pack.AppendBool(pack.AppendString(b, o.Error), o.Unknown)
	}
	if !c.isJSON {
		return b
	}
	text := converter{in: pack.NewCursor(b)}
	text.value(DepthMax + 1) // cannot fail: the value comes from a valid message
	return text.out
}

// Answer is the answer to a call, as its client reads it.
type Answer struct {
	Caller  string
	Number  uint64
	Unknown bool // see Outcome
	Message      // has no name
}

// ParseAnswer reads an answer in MessagePack. The result may refer to data.
func ParseAnswer(data []byte) (a Answer, _ error) {
	in := pack.NewCursor(data)
	more := in.Fields(3)
	a.Caller = string(in.String())
	a.Number = in.Uint()
	a.packed = in.Raw()
	if more >= 2 {
		a.Error = string(in.String())
		a.Unknown = in.Bool()
		more -= 2
	}
	if err := cmp.Or(in.End(more), in.Done()); err != nil {
		return Answer{}, fmt.Errorf("malformed answer: %w", err)
	}
	err := a.convert()
	return a, err
}
