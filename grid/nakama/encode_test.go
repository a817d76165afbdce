package nakama

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"
)

// fillRandomly sets about three quarters of the fields of v, using parts of text for strings.
func fillRandomly(v reflect.Value, r *rand.Rand, text string) {
	switch {
	case r.IntN(4) == 0:
	case v.Type() == reflect.TypeFor[time.Time]():
		times := []time.Time{time.Time{}.Local(), fromSeconds(r.Int64N(1 << 38)), exactTime(r.Int64N(1 << 52)),
			time.Unix(1, 1).In(time.FixedZone("", 3600))}
		v.Set(reflect.ValueOf(times[r.IntN(len(times))]))
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fillRandomly(field, r, text)
		}
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(int64(r.Uint64()) >> r.IntN(64))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString(text[r.IntN(len(text)+1):])
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillRandomly(v.Elem(), r, text)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), r.IntN(3), 2))
		for i := range v.Len() {
			fillRandomly(v.Index(i), r, text)
		}
	}
}

// FuzzEncodeJSON compares the encoding of every method's reply with encoding/json.
func FuzzEncodeJSON(f *testing.F) {
	for seed := range uint64(20) {
		for _, text := range []string{"<a>b&c", "\x00\n\x7f", "\u2028ü\u2029日\ufffd🦊", `{"a":"\\"}`} {
			f.Add(seed, text)
		}
	}
	f.Fuzz(func(t *testing.T, seed uint64, text string) {
		r := rand.New(rand.NewPCG(seed, uint64(len(text))))
		for _, m := range Methods {
			v := reflect.New(m.Reply).Elem()
			fillRandomly(v, r, text)
			want, wantErr := json.Marshal(v.Interface())
			got, err := EncodeJSON([]byte("x"), v.Interface())
			if string(got) != "x"+string(want) || (err == nil) != (wantErr == nil) {
				t.Fatalf("%s:\ngot  %s, %v\nwant %s, %v", m.Name, got, err, want, wantErr)
			}
		}
	})
}

func TestEncodeJSONDoesNotAllocate(t *testing.T) {
	var reply any = recordList{Records: []LeaderboardRecord{{Username: "Jürgen", Score: 1, CreateTime: fromSeconds(1)}}}
	buf := make([]byte, 0, 1024)
	if n := testing.AllocsPerRun(10, func() { _, _ = EncodeJSON(buf, reply) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
