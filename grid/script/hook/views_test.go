package hook

import (
	"context"
	"encoding/json"
	flags "flag"
	"fmt"
	"hash/crc32"
	"log/slog"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/pack"
)

var rewrite = flags.Bool("rewrite", false, "record testdata/views.txt again")

// sample describes a made-up request. The variant selects the values that decide which view applies, such as the kind
// of stream. The edition selects the other values: edition 0 leaves them zero, and editions 1 and 2 differ in each.
type sample struct{ variant, edition int }

const variants = 7

func (s sample) request(t reflect.Type) []byte {
	v := reflect.New(t.Elem())
	s.fill(v.Elem(), reflect.StructField{})
	return arrayOf(v.Interface().(grid.Request))
}

func (s sample) fill(v reflect.Value, f reflect.StructField) {
	n := int64(crc32.ChecksumIEEE([]byte(f.Name))%90) + int64(s.edition)
	switch id := (grid.ID{9, byte(s.edition)}); {
	case f.Tag.Get("is") == "stream":
		key := func(kind grid.StreamKind, name []byte) string { return string(grid.AppendKey(nil, kind, name)) }
		v.SetString([variants]string{key(grid.StreamRoom, fmt.Append(nil, "room", s.edition)),
			grid.DirectKey(ann, id), key(grid.StreamGroup, id[:]), key(grid.StreamStatus, ann[:]),
			key(grid.StreamStatus, id[:]), key(grid.StreamMatch, id[:]), key(grid.StreamParty, id[:])}[s.variant])
	case f.Name == "Provider":
		v.SetString([]string{account.Custom, account.Device, account.Email}[s.variant%3])
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			s.fill(v.Field(i), v.Type().Field(i))
		}
	case s.edition == 0 || !v.CanSet():
	case v.Type() == reflect.TypeFor[grid.ID]():
		v.Set(reflect.ValueOf(grid.ID{byte(n), 1}))
	case v.Type() == reflect.TypeFor[time.Duration]():
		v.SetInt(n * int64(time.Second))
	case v.Kind() == reflect.Map:
		v.Set(reflect.ValueOf(map[string]string{f.Name: fmt.Sprint(s.edition)}))
	case f.Name == "Properties":
		v.SetString(fmt.Sprintf(`{"number":%d,"text":"%[1]d"}`, n))
	case v.Kind() == reflect.String:
		v.SetString(fmt.Sprint(f.Name, s.edition))
	case v.Kind() == reflect.Bool:
		v.SetBool(s.edition == 1)
	case v.Kind() == reflect.Uint8: // an enum, or a byte
		v.SetUint(uint64(s.variant+s.edition) % 4)
	case v.CanInt():
		v.SetInt(n)
	case v.CanUint():
		v.SetUint(uint64(n))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		s.fill(v.Elem(), f)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		s.fill(v.Index(0), f)
	}
}

// TestViews records what a hook sees of three requests of each view, and the request that is served if the hook returns
// what it saw of another. After adding a field, run it with -rewrite and review the difference.
func TestViews(t *testing.T) {
	var (
		hooked         string
		seen, returned any
		out            strings.Builder
	)
	scripts, left := make(map[string]Script), make(map[string]bool)
	for _, v := range views() {
		left[fmt.Sprint(v.kind, v.name)] = true
		scripts[strings.ToLower(v.name)] = Script{Before: func(_ context.Context, _ *grid.Caller, r any) (any, error) {
			hooked, seen = v.name, r
			return returned, nil
		}}
	}
	hooks, err := Join(scripts, ops, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	c := &grid.Caller{User: ann}
	byKind := func(a, b grid.Op) int { return int(a.Kind) - int(b.Kind) }
	for _, op := range slices.SortedFunc(slices.Values(ops), byKind) {
		for variant := 0; variant < variants && hooks.Ops[op.Kind] != nil; variant++ {
			request := func(edition int) []byte { return sample{variant, edition}.request(op.Types.Request) }
			h := hooks.Ops[op.Kind](c, request(1))
			if h == nil {
				continue
			}
			_, _ = h.Before(t.Context(), c, pack.AppendArray(nil, 0)) // sets hooked
			if !left[fmt.Sprint(op.Kind, hooked)] {
				continue
			}
			delete(left, fmt.Sprint(op.Kind, hooked))
			fmt.Fprintf(&out, "%s as %s\n", op.Name, hooked)
			var shown [3]any
			for i := range shown {
				seen, returned = nil, nil
				_, _ = h.Before(t.Context(), c, request(i))
				text, _ := json.Marshal(seen)
				shown[i] = seen
				fmt.Fprintf(&out, "\t%d: %s\n", i, text)
			}
			for _, step := range [][2]int{{0, 1}, {1, 2}, {1, 0}} {
				returned = shown[step[1]]
				served, err := h.Before(t.Context(), c, request(step[0]))
				fmt.Fprintf(&out, "\t%d to %d: %x %v\n", step[0], step[1], served, err)
			}
		}
	}
	if len(left) > 0 {
		t.Errorf("no sample selects the views %v", left)
	}
	compare(t, "testdata/views.txt", out.String())
}

func compare(t *testing.T, file, text string) {
	t.Helper()
	if *rewrite {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	recorded, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	got, want := strings.Split(text, "\n"), strings.Split(string(recorded), "\n")
	for i := range min(len(got), len(want)) { // both end with an empty line, so a missing line differs too
		if got[i] != want[i] {
			t.Fatalf("%s:%d:\n got %s\nwant %s", file, i+1, got[i], want[i])
		}
	}
}
