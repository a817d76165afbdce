package golden_test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// transcript collects the lines of a scene. Operations call slots from several goroutines, so the items of a step wait
// until flush puts them in a fixed order.
type transcript struct {
	mu      sync.Mutex
	label   string // the number and name of the step
	lines   []string
	items   []item
	queries map[query]map[grid.Slot]bool
}

type item struct{ order, text string }

type query struct {
	kind        grid.Kind
	body, reply string
}

// add adds an item. Items with the same order keep the sequence in which they were added.
func (r *transcript) add(order, format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.items = append(r.items, item{order, fmt.Sprintf(format, args...)})
}

// addOnce adds an item that is ordered by its text, unless the step already has it.
func (r *transcript) addOnce(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Contains(r.items, item{text, text}) {
		r.items = append(r.items, item{text, text})
	}
}

func (r *transcript) addQuery(at grid.Slot, kind grid.Kind, body, reply []byte, err error) {
	q := query{kind, string(body), outcome(reply, err)}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.queries[q] == nil {
		r.queries[q] = map[grid.Slot]bool{}
	}
	r.queries[q][at] = true
}

// line adds a line after all items so far.
func (r *transcript) line(format string, args ...any) {
	r.add("~", format, args...)
	r.flush()
}

func (r *transcript) flush() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for q, slots := range r.queries {
		where := fmt.Sprint("slots=", len(slots))
		for at := range slots {
			if len(slots) == 1 {
				where = fmt.Sprint("slot=", at)
			}
		}
		text := fmt.Sprintf("query %04x %s %s -> %s", uint16(q.kind), where, hexOf([]byte(q.body)), q.reply)
		r.items = append(r.items, item{text, text})
	}
	slices.SortStableFunc(r.items, func(a, b item) int { return cmp.Compare(a.order, b.order) })
	for _, it := range r.items {
		r.lines = append(r.lines, r.label+" "+it.text)
	}
	r.items = nil
	clear(r.queries)
}

func hexOf(b []byte) string {
	switch {
	case len(b) == 0:
		return "-"
	case len(b) > 4<<10:
		return fmt.Sprintf("sha256:%x", sha256.Sum256(b))
	}
	return fmt.Sprintf("%x", b)
}

// outcome formats a reply or an error. It leaves out the message, which may be reworded unless a slot stores it.
func outcome(reply []byte, err error) string {
	switch err {
	case nil:
		return hexOf(reply)
	case grid.ErrPartial:
		return "partial " + hexOf(reply)
	}
	e := fault.Of(err)
	text := fmt.Sprintf("error %d %q", e.Code, e.Reason)
	if e.Retry != 0 || e.Unknown {
		text += fmt.Sprintf(" retry=%v unknown=%v", e.Retry, e.Unknown)
	}
	return text
}

// stored formats the result of Slot.Apply, which is a status byte and a body.
func stored(out []byte) string {
	switch out[0] {
	case byte(fault.OK):
		return hexOf(out[1:])
	case grid.StatusRedirect:
		return "redirect " + hexOf(out[1:])
	}
	message := fault.Of(fault.Read(new(pack.NewCursor(out[1:])))).Message
	return fmt.Sprintf("error %d %q %s", out[0], message, hexOf(out[1:]))
}

func rowText(r *record.Row) string {
	return hexOf(record.AppendTuple(nil, r.Key...)) + " " + hexOf(record.AppendTuple(nil, r.Columns...)) + " " +
		hexOf(r.Doc)
}

// describe formats a decoded value. It lists exported fields by name and leaves out empty ones, so that a struct can
// gain fields.
func describe(v reflect.Value) string {
	var parts []string
	switch v.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.Pointer, reflect.Interface:
		return describe(v.Elem())
	case reflect.String:
		return fmt.Sprintf("%q", v.String())
	case reflect.Bool:
		return fmt.Sprint(v.Bool())
	case reflect.Struct:
		if t, ok := v.Interface().(time.Time); ok {
			return fmt.Sprint(t.UnixMicro())
		}
		for _, f := range reflect.VisibleFields(v.Type()) {
			if x := v.FieldByIndex(f.Index); f.IsExported() && !f.Anonymous && !isEmpty(x) {
				parts = append(parts, f.Name+":"+describe(x))
			}
		}
	case reflect.Map:
		for key, x := range v.Seq2() {
			parts = append(parts, describe(key)+":"+describe(x))
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			b := make([]byte, v.Len())
			reflect.Copy(reflect.ValueOf(b), v)
			return hexOf(b)
		}
		for _, x := range v.Seq2() {
			parts = append(parts, describe(x))
		}
		return "[" + strings.Join(parts, " ") + "]"
	default:
		return fmt.Sprintf("%d", v.Interface())
	}
	slices.Sort(parts)
	return "{" + strings.Join(parts, " ") + "}"
}

func isEmpty(v reflect.Value) bool {
	return v.IsZero() || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
}
