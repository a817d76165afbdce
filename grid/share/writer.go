package share

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/pack"
)

// Writer receives the value of a part from a language's reader. It keeps the first error, with the
// path of the value, and a reader should stop once OK is false.
type Writer struct {
	out     []byte
	scale   float64 // units in 1
	rounds  bool
	name    string // of the part
	end     int    // the length of out at which the part is too large
	open    []container
	err     error
	warning error // the first one of all ticks
	spend   func(steps int)
}

// container is an object or array that is being written.
type container struct {
	identity any
	start    int
	key      int // the offset of the current member's key, or its index in an array
	unsure   bool
}

// OK reports whether there has been no error.
func (w *Writer) OK() bool { return w.err == nil }

// Depth returns the number of open objects and arrays.
func (w *Writer) Depth() int { return len(w.open) }

// Fail records an error. The message is appended to the path of the current value.
func (w *Writer) Fail(format string, args ...any) {
	if w.err == nil {
		w.err = w.describe(format, args)
	}
}

// Warn is like Fail, for a value that is replaced or left out. It does not stop the writer.
func (w *Writer) Warn(format string, args ...any) {
	if w.warning == nil {
		w.warning = w.describe(format, args)
	}
}

// HasWarned reports whether Warn would ignore another warning.
func (w *Writer) HasWarned() bool { return w.warning != nil }

func (w *Writer) describe(format string, args []any) error {
	var path strings.Builder
	path.WriteString(w.name)
	for _, c := range w.open {
		if w.out[c.start] == opArray {
			fmt.Fprintf(&path, "[%d]", c.key)
		} else if c.key > 0 {
			key, _ := cutText(w.out[c.key:])
			fmt.Fprintf(&path, ".%.64s", key)
		}
	}
	return fmt.Errorf("%.500s%s", path.String(), fmt.Sprintf(format, args...))
}

func (w *Writer) fits(more int) bool {
	if len(w.out)+more > w.end {
		w.Fail(" makes the part larger than %d bytes: share less with each player", PlayerBytesMax)
	}
	return w.err == nil
}

// Null writes null.
func (w *Writer) Null() { w.out = append(w.out, opNull) }

// Bool writes true or false.
func (w *Writer) Bool(b bool) {
	if b {
		w.out = append(w.out, opTrue)
	} else {
		w.out = append(w.out, opFalse)
	}
}

// Number writes a number. Like JSON.stringify, it writes null for one that is not finite.
func (w *Writer) Number(x float64) {
	switch units := math.Round(x * w.scale); {
	case math.Abs(units) < unitsMax && (w.rounds || units == x):
		w.out = binary.AppendVarint(append(w.out, opUnits), int64(units))
	case math.IsNaN(x) || math.IsInf(x, 0):
		w.Warn(" is %v, which players get as null", x)
		w.Null()
	default:
		w.out = binary.LittleEndian.AppendUint64(append(w.out, opFloat), math.Float64bits(x))
	}
}

// valid replaces each invalid byte with U+FFFD, as encoding/json does.
func valid(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	return string([]rune(text))
}

// Text writes a string.
func (w *Writer) Text(text string) {
	if w.fits(len(text)) {
		w.out = appendText(append(w.out, opText), valid(text))
	}
}

// Object opens an object, whose members each start with Key. The identity is a pointer by which a
// cycle is recognised, or nil.
func (w *Writer) Object(identity any) { w.begin(opObject, identity) }

// Array is like Object, but each member starts with Index.
func (w *Writer) Array(identity any) { w.begin(opArray, identity) }

func (w *Writer) begin(kind byte, identity any) {
	w.spend(1) // also checks the script's time limit
	for i := 0; identity != nil && i < len(w.open); i++ {
		if w.open[i].identity == identity {
			w.Fail(" is a cycle: it refers to a value that contains it")
		}
	}
	if len(w.open) == DepthMax {
		w.Fail(" is nested more than %d levels deep", DepthMax)
	}
	w.open = append(w.open, container{identity: identity, start: len(w.out)})
	w.out = append(w.out, kind, 0, 0, 0, 0)
}

// Key starts a member of an object, and returns OK.
func (w *Writer) Key(key string) bool {
	if !w.fits(len(key)) {
		return false
	}
	for _, r := range key {
		if r == utf8.RuneError { // different invalid keys become the same
			key = valid(key)
			w.CheckKeys()
			break
		}
	}
	w.open[len(w.open)-1].key, w.out = len(w.out), appendText(w.out, key)
	return true
}

// Index starts a member of an array, and returns OK. The index is only for errors.
func (w *Writer) Index(i int) bool {
	w.open[len(w.open)-1].key = i
	return w.fits(0)
}

// CheckKeys must be called if any open object might get the same key twice.
func (w *Writer) CheckKeys() {
	for i := range w.open {
		w.open[i].unsure = w.out[w.open[i].start] == opObject
	}
}

// Discard removes the innermost open object or array, so that another value can take its place.
func (w *Writer) Discard() { w.out = w.out[:w.pop().start] }

func (w *Writer) pop() container {
	last := len(w.open) - 1
	c := w.open[last]
	w.open[last] = container{}
	w.open = w.open[:last]
	return c
}

// End closes an object or array.
func (w *Writer) End() {
	c := w.pop()
	v := value(w.out[c.start:])
	v.seal()
	if c.unsure && w.err == nil {
		if key, found := v.duplicate(); found {
			w.Fail(" has the key %.64q twice", key)
		}
	}
}

// JSON writes the value of valid JSON text.
func (w *Writer) JSON(text []byte) {
	tokens := jsonscan.Tokens(text)
	w.token(&tokens, tokens.Next())
}

func (w *Writer) token(rest *jsonscan.Tokens, token []byte) {
	switch token[0] {
	case 'n':
		w.Null()
	case 't', 'f':
		w.Bool(token[0] == 't')
	case '"':
		w.Text(unquote(token))
	case '{':
		w.Object(nil)
		w.CheckKeys()
		for w.OK() {
			if token = rest.Next(); jsonscan.Closes(token) || !w.Key(unquote(token)) {
				break
			}
			w.token(rest, rest.Next())
		}
		w.End()
	case '[':
		w.Array(nil)
		for i := 0; w.Index(i); i++ {
			if token = rest.Next(); jsonscan.Closes(token) {
				break
			}
			w.token(rest, token)
		}
		w.End()
	default:
		x, _ := strconv.ParseFloat(pack.View(token), 64)
		if math.Abs(x) >= 1<<53 && !bytes.ContainsAny(token, ".eE") &&
			strconv.FormatFloat(x, 'f', -1, 64) != string(token) {
			w.Fail(" is %.40s, which clients would round: share it as a string", token)
		}
		w.Number(x)
	}
}

func unquote(token []byte) string {
	if bytes.IndexByte(token, '\\') < 0 {
		return pack.View(token[1 : len(token)-1])
	}
	return jsonscan.Unquote(token)
}
