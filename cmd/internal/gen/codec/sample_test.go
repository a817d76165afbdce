package main

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// After changing these declarations or the generator, run: go run . sample_test.go >sample_gen_test.go

//codec:generate request read=readSample append=appendSample decode=decodeSample required=2 order=Name
type sample struct {
	User   grid.ID `codec:"user,nil"`
	Name   string
	Open   *bool
	Items  []item `codec:"omitempty"`
	Edit   int64  `codec:"omitempty"`
	Remove bool   `codec:"grouped"`
	Local  int    `codec:"-"`
}

type item struct {
	Count int `codec:"uint=9,default=5"`
}

var errReserved = errors.New("reserved name")

func (s *sample) validate() error {
	if s.Name == "!" {
		return errReserved
	}
	return nil
}

//codec:generate decode=.decode
type buffers struct {
	Text     string
	Data     []byte
	TextView string `codec:"view"`
	DataView []byte `codec:"view"`
}

func TestRoundTrip(t *testing.T) {
	for wire, want := range map[string]sample{
		"\x93\xa1a\xc0\xc0":            {Name: "a"},
		"\x94\xa0\xc0\xc3\x91\x91\x07": {Open: new(true), Items: []item{{7}}},
		"\x96\xa0\xc0\xc0\x90\xff\xc2": {Edit: -1},
	} {
		if got := appendSample(nil, want); string(got) != wire {
			t.Errorf("appendSample(%+v) = %x, want %x", want, got, wire)
		}
		if got := want.Append(pack.AppendArray(nil, want.Fields())); string(got) != wire {
			t.Errorf("%+v as a request = %x, want %x", want, got, wire)
		}
		for size := 1; size <= len(wire); size++ {
			in, fields := pack.NewCursor([]byte(wire[:size])), pack.NewCursor([]byte(wire[1:size]))
			decoded, decodeErr := decodeSample(&in)
			read, readErr := readSample(&fields, want.Fields())
			whole := size == len(wire)
			if (decodeErr == nil) != whole || (readErr == nil) != whole {
				t.Errorf("%d bytes of %x: errors %v and %v", size, wire, decodeErr, readErr)
			}
			if whole && (!reflect.DeepEqual(decoded, want) || !reflect.DeepEqual(*read, want)) {
				t.Errorf("%x decodes as %+v and %+v, want %+v", wire, decoded, read, want)
			}
		}
	}
}

func TestDecodeOtherVersions(t *testing.T) {
	for wire, want := range map[string]sample{
		"\x92\xa1a\xc0": {Name: "a"}, // only the required fields
		// Edit is ignored without Remove, because the two fields are grouped
		"\x95\xa0\xc0\xc0\x90\x01":         {},
		"\x97\xa0\xc0\xc0\x90\x01\xc3\x90": {Edit: 1, Remove: true}, // an unknown trailing field is skipped
		"\x94\xa0\xc0\xc0\x91\x92\x7f\xc0": {Items: []item{{9}}},    // Count is clamped; an unknown field is skipped
	} {
		in := pack.NewCursor([]byte(wire))
		if got, err := decodeSample(&in); err != nil || in.Done() != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("decodeSample(%x) = %+v, %v, want %+v", wire, got, err, want)
		}
	}
}

func TestDefault(t *testing.T) {
	if got := appendSample(nil, sample{Items: []item{{}}}); !bytes.HasSuffix(got, []byte{5}) {
		t.Errorf("%x does not end with the default count", got)
	}
}

func TestValidate(t *testing.T) {
	wire := appendSample(nil, sample{Name: "!"})
	in := pack.NewCursor(wire)
	if _, err := decodeSample(&in); !errors.Is(err, errReserved) {
		t.Errorf("decodeSample: %v", err)
	}
	in = pack.NewCursor(wire)
	if _, err := readSample(&in, in.Array()); !errors.Is(err, errReserved) {
		t.Errorf("readSample: %v", err)
	}
}

func TestOnlyViewsAliasTheInput(t *testing.T) {
	wire := []byte("\x94\xa1a\xc4\x01b\xa1c\xc4\x01d")
	in := pack.NewCursor(wire)
	var got buffers
	err := got.decode(&in)
	clear(wire)
	if want := (buffers{"a", []byte("b"), "\x00", []byte{0}}); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

//codec:generate decode=decodeWords
type words struct{ List []string }

func TestInputSizeLimitsSlices(t *testing.T) {
	for _, claimed := range []int{100, 101, 1 << 20} {
		wire := pack.AppendArray(pack.AppendArray(nil, 1), claimed)
		in := pack.NewCursor(append(wire, bytes.Repeat([]byte{0xa0}, 100)...))
		got, err := decodeWords(&in)
		if forged := claimed > 100; (err != nil) != forged || (cap(got.List) == 0) != forged {
			t.Errorf("100 strings, %d claimed: capacity %d, %v", claimed, cap(got.List), err)
		}
	}
}

//codec:generate reply bare
type numbers struct{ List []int64 }

func TestBare(t *testing.T) {
	codec := pack.CodecOf[numbers]()
	wire := codec.Append(nil, numbers{[]int64{1, 2}})
	if got, err := codec.Parse(wire); string(wire) != "\x92\x01\x02" || len(got.List) != 2 || err != nil {
		t.Errorf("%x decodes as %v, %v", wire, got, err)
	}
	if _, err := codec.Parse([]byte("\x92\x01\xa0")); err == nil {
		t.Error("a string was accepted as a number")
	}
	expectError(t, "//codec:generate reply bare\ntype T struct{ A, B int }", "a.go:3:", "one required field")
}

//codec:generate request read=.read
type addRequest struct {
	Name string `codec:"view"`
	By   int64
}

//codec:generate command
type addCommand struct {
	Name string `codec:"view"`
	User grid.ID
	By   int64
}

//codec:generate reply append=.append decode=.decode
type addReply struct{ Total int64 }

//codec:generate command
type limited struct {
	Items []int
	Names []int `codec:"max=2"`
	Bags  []int `codec:"max=1,of=sacks"`
}

func TestMax(t *testing.T) {
	for wire, want := range map[string]string{
		"\x93\x90\x92\x01\x02\x91\x03": "",
		"\x93\x90\x93\x01\x02\x03\x90": "3 names in one request: use up to 2",
		"\x93\x90\x90\x92\x01\x02":     "2 sacks in one request: use up to 1",
	} {
		got, err := limited{}.Codec().Parse([]byte(wire))
		if want == "" && (err != nil || string(appendLimited(nil, got)) != wire) ||
			want != "" && !errors.Is(err, fault.New(fault.InvalidArgument, "%s", want)) {
			t.Errorf("%x decodes as %v, %v; want the error %q", wire, got, err, want)
		}
	}
}

// The rows of row_test.go.

//codec:generate row order=Title,Details
type guild struct {
	ID    grid.ID  `key:"id"`
	Open  bool     `column:"open"`
	Size  int      `column:"size,uint"`
	Wins  [2]int64 `column:"home away"`
	Rank  uint8    `column:"rank,fromOne"`
	Owner grid.ID  `doc:"owner,user,nil"`
	Title string   `column:"initial,initial" doc:"title"`
	Local int
	Details
}

type Details struct {
	Motto []byte `doc:"motto,omitempty"`
	Since int64  `doc:"since,grouped"`
}

func fromOneValue(n uint8) record.Value  { return record.Uint(uint64(n) + 1) }
func parseFromOne(v record.Value) uint8  { return uint8(v.Uint() - 1) }
func initialValue(s string) record.Value { return record.String(s[:min(1, len(s))]) }

//codec:generate row
type note struct {
	Text string `doc:"text,omitempty"`
}

//codec:generate row
type score struct {
	Points int `doc:",points"`
}

func appendPoints(b []byte, n int) []byte { return append(b, 0x81, 0xa0, byte(n)) }

func readPoints(in *pack.Cursor) int {
	in.Map()
	in.Skip()
	return int(in.Int())
}
