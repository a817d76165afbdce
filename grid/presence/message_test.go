package presence

import (
	"bytes"
	"encoding/hex"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Values used in the golden messages, and their encodings.
var (
	goldUser = grid.ID{0: 0xff, 15: 0x0a}
	goldKey  = grid.AppendKey(nil, grid.StreamRoom, "eb")
)

const (
	goldSession grid.SessionID = 0x0102030405060708

	hexSession = "c4080102030405060708"
	hexUser    = "c410ff00000000000000000000000000000a"
	hexKey     = "c403026562"
	hexStream  = "9202a26562"
	hexMember  = "93" + hexSession + hexUser + "a461776179"
)

// message is implemented by all outbox messages.
type message interface {
	request
	decode(in *pack.Cursor) error
	Decode(in *pack.Cursor, n int) error
}

// TestRequestBytes pins the encoding of client requests and outbox messages.
func TestRequestBytes(t *testing.T) {
	enter := EnterRequest{goldKey, goldSession, goldUser, grid.OriginOf(3, 7), 300, nil, false, false, grid.Names{}, 0,
		false}
	const place = "cf0000030000000007" + "cd012c"
	for want, r := range map[string]request{
		hexKey + hexSession + hexUser + place + "c0": &enter,
		hexKey + hexSession + hexUser + place + "a461776179" + "92" + "a3416461" + "a141": &EnterRequest{
			goldKey, goldSession, goldUser, enter.Origin, 300, []byte("away"), true, false,
			grid.Names{Username: "Ada", DisplayName: "A"}, 0, false},
		hexKey + hexSession + hexUser + place + "c3" + "92" + "a3416461" + "a141": &EnterRequest{
			goldKey, goldSession, goldUser, enter.Origin, 300, nil, true, true,
			grid.Names{Username: "Ada", DisplayName: "A"}, 0, false},
		hexKey + hexSession + hexUser + place + "c3" + "a3416461" + "03c3": &EnterRequest{
			goldKey, goldSession, goldUser, enter.Origin, 300, nil, true, true, grid.Names{Username: "Ada"}, Copying,
			true},
		hexKey + hexSession:        &LeaveRequest{goldKey, goldSession, false},
		hexKey + hexSession + "c3": &LeaveRequest{goldKey, goldSession, true},
		hexUser + hexSession + hexKey + "08" + "a466756c6c": &DroppedRequest{
			goldUser, goldSession, goldKey, fault.ResourceExhausted, "full"},
		hexStream + "c0" + "64":       &ListRequest{goldKey, 0, 100},
		hexStream + hexSession + "01": &ListRequest{goldKey, goldSession, 1},
		hexStream:                     &CountRequest{goldKey},
	} {
		body := bodyOf(r)
		if got := hex.EncodeToString(body[1:]); got != want || body[0] != 0x90|byte(r.Fields()) {
			t.Errorf("%T\ngot  %x %s\nwant %s", r, body[0], got, want)
		}
		again, ok := reflect.New(reflect.TypeOf(r).Elem()).Interface().(message)
		if !ok {
			continue
		}
		if n := r.Fields(); n == 3 || n == 5 || n == 9 { // add an unknown field to a request that has all its own
			body = append(body, 0x81, 1, 2)
			body[0]++
		}
		released := func(in *pack.Cursor) error { return again.Decode(in, in.Array()) }
		for _, decode := range []func(*pack.Cursor) error{again.decode, released} {
			later := pack.NewCursor(body)
			if err := decode(&later); err != nil || later.Done() != nil || !reflect.DeepEqual(again, r) {
				t.Errorf("%+v became %+v: %v, %v", r, again, err, later.Done())
			}
		}
	}
}

// lastOf is a grid.Channels in which one channel has seven messages.
type lastOf []byte

func (lastOf) MayBeEvicted([]byte) bool { return false }

func (key lastOf) Last(of []byte) (message, change uint64) {
	if bytes.Equal(key, of) {
		return 7, 0
	}
	return 0, 0
}

// TestEventBytes pins the encoding of the pushes to gateways and clients.
func TestEventBytes(t *testing.T) {
	s := New()
	r := EnterRequest{goldKey, goldSession, goldUser, grid.OriginOf(3, 7), 300, []byte("away"), true, false,
		grid.Names{Username: "Ada"}, 0, false}
	turn := newTurn()
	turn.Channels = lastOf(goldKey)
	if _, err := s.Apply(&turn.Turn, KindEnter, bodyOf(&r), nil); err != nil {
		t.Fatal(err)
	}
	var e Events
	if _, err := s.Apply(&turn.Turn, KindLeave, bodyOf(&LeaveRequest{goldKey, goldSession, false}), nil); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"93" + hexStream + "01" + "07", "960001" + hexMember[2:] + "a3416461",
		"970100" + hexSession + hexUser + "a0" + "a3416461" + "a461776179",
	}
	pushes := turn.Effects.Pushes
	for i, h := range pushes {
		if got := hex.EncodeToString(turn.Effects.Of(h.Body)); got != want[i] {
			t.Errorf("push %d\ngot  %s\nwant %s", i, got, want[i])
		}
	}
	if pushes[0].To != (grid.Address{Session: goldSession, Origin: r.Origin, Conn: 300}) {
		t.Errorf("pushed to %+v", pushes[0].To)
	}
	in := pack.NewCursor(turn.Effects.Of(pushes[0].Body))
	entered, err := DecodeEnteredEvent(&in)
	if wanted := (EnteredEvent{goldKey, 1, 7, true, 0, 0}); err != nil || !reflect.DeepEqual(entered, wanted) {
		t.Errorf("%+v, %v", entered, err)
	}
	if err := e.Add(turn.Effects.Of(pushes[1].Body)); err != nil {
		t.Fatal(err)
	}
	got := hex.EncodeToString(e.Append(nil, goldKey))
	joined := "91" + "94" + hexMember[2:] + "a3416461"
	if want := "98" + hexStream + "01" + joined + "90" + "90" + "010000"; got != want {
		t.Errorf("\ngot  %s\nwant %s", got, want)
	}
}

func TestReplyBytes(t *testing.T) {
	s := New()
	for i := range 2 {
		r := EnterRequest{goldKey, goldSession + grid.SessionID(i), goldUser, 1, 1, []byte("away"), true, false,
			grid.Names{}, 0, false}
		if _, _, err := do(s, KindEnter, &r); err != nil {
			t.Fatal(err)
		}
	}
	for want, c := range map[string]struct {
		kind grid.Kind
		r    request
	}{
		"93" + "02" + "91" + hexMember + hexSession: {KindList, &ListRequest{goldKey, 0, 1}},
		"93" + "02" + "90" + "c0":                   {KindList, &ListRequest{goldKey, lastSession, 1}},
		"93" + "00" + "90" + "c0":                   {KindList, &ListRequest{room("none"), 0, 1}},
		"91" + "02":                                 {KindCount, &CountRequest{goldKey}},
		"91" + "00":                                 {KindCount, &CountRequest{room("none")}},
	} {
		_, body, err := prepare(c.kind, c.r)
		if err != nil {
			t.Fatal(err)
		}
		out, err := s.Query(c.kind, body, nil)
		if got := hex.EncodeToString(out); got != want || err != nil {
			t.Errorf("%+v: %v\ngot  %s\nwant %s", c.r, err, got, want)
		}
	}
}

func TestOpsAreReads(t *testing.T) {
	for i, op := range Ops() {
		if op.Write || op.Prepare == nil || op.Kind != KindList+grid.Kind(i) ||
			!strings.HasPrefix(op.Name, "presence.") {
			t.Errorf("%+v", op)
		}
	}
}

// TestRefusals checks that invalid messages return a descriptive error and change nothing.
func TestRefusals(t *testing.T) {
	const none = "c0"
	longName := hex.EncodeToString(pack.AppendString([]byte{0x92, 2}, strings.Repeat("n", 513)))
	status := hex.EncodeToString(pack.AppendString(nil, strings.Repeat("s", StatusBytesCeiling+1)))
	for _, c := range []struct {
		kind grid.Kind
		data string
		want string
	}{
		{KindList, "92" + hexStream + none, "needs at least 3"},
		{KindList, "93" + hexStream + none + "00", "ask for 1 to 100"},
		{KindList, "93" + hexStream + none + "65", "ask for 1 to 100"},
		{KindList, "93" + hexStream + "c40101" + "01", "session id"},
		{KindList, "93" + hexStream + "05" + "01", "want bytes"},
		{KindList, "93" + longName + none + "01", "use 1 to 512"},
		{KindList, "93" + hexStream, "got the end"},
		{KindCount, "90", "needs at least 1"},
		{KindCount, "919207a26562", "no kind of stream 7"},
		{KindEnter, "92" + hexKey + hexSession, "at least 6 elements"},
		{KindEnter, "96c400" + hexSession + hexUser + "0101c0", "without a kind"},
		{KindEnter, "96" + hexKey + "c40101" + hexUser + "0101c0", "session id"},
		{KindEnter, "96" + hexKey + hexSession + "c40101" + "0101c0", "user id"},
		{KindEnter, "96" + hexKey + hexSession + hexUser + "01ffc0", "not negative"},
		{KindEnter, "96" + hexKey + hexSession + hexUser + "0101" + status, "use up to 65536"},
		{KindEnter, "96" + hexKey + hexSession + hexUser + "0101" + "a1ff", "not UTF-8"},
		{KindEnter, "96" + hexKey + hexSession + hexUser[:len(hexUser)-2] + "0b" + "0101c0", "cannot be so as"},
		{KindLeave, "91" + hexKey, "at least 2 elements"},
		{KindLeave, "92c40102" + hexSession, "use 1 to 512"},
		{KindLeave, "92" + hexKey + "c0", "want bytes"},
		{KindLeave, "c0", "want an array"},
		{0x0303, "90", "no query 0x0303"},
		{0x0384, "90", "no command 0x0384"},
	} {
		s := New()
		r := EnterRequest{goldKey, goldSession, goldUser, 1, 1, nil, true, false, grid.Names{}, 0, false}
		if _, _, err := do(s, KindEnter, &r); err != nil {
			t.Fatal(err)
		}
		before := string(gridtest.Encode(s))
		data, err := hex.DecodeString(c.data)
		if err != nil {
			t.Fatal(err)
		}
		turn := newTurn()
		var out []byte
		switch c.kind >> 4 {
		case KindList >> 4:
			if out, err = run(s, c.kind, data); c.kind == 0x0303 {
				out, err = s.Query(c.kind, data, []byte("before"))
			}
		default:
			out, err = s.Apply(&turn.Turn, c.kind, data, []byte("before"))
		}
		if err == nil || !strings.Contains(err.Error(), c.want) || string(out) != "before" {
			t.Errorf("%#04x %s: %v, %q, want %q", uint16(c.kind), c.data, err, out, c.want)
		}
		if turn.pushes() != nil || turn.sent != nil || string(gridtest.Encode(s)) != before {
			t.Errorf("%#04x %s has changed something", uint16(c.kind), c.data)
		}
	}
}

// run prepares and executes a query, given the request as an encoded array.
func run(s *Streams, kind grid.Kind, data []byte) ([]byte, error) {
	for _, op := range Ops() {
		if op.Kind == kind {
			in := pack.NewCursor(data)
			n := in.Array()
			_, body, err := op.Prepare(&grid.Caller{}, &in, n, []byte("before"))
			if err != nil {
				return body, fault.Of(err)
			}
			return s.Query(kind, body[len("before"):], []byte("before"))
		}
	}
	return nil, nil
}

func TestDroppedRefuses(t *testing.T) {
	for data, want := range map[string]string{
		hexUser + hexSession + hexKey + "08":        "want a string",
		hexUser + hexSession + hexKey + "00" + "a0": "no error code 0",
		hexUser + hexSession + hexKey + "11" + "a0": "no error code 17",
		hexUser + hexSession + "c400" + "08" + "a0": "without a kind",
		hexUser + "c0": "want bytes",
		"c0c0c0c0c0":   "want bytes",
	} {
		b, err := hex.DecodeString("95" + data)
		if err != nil {
			t.Fatal(err)
		}
		in := pack.NewCursor(b)
		var r DroppedRequest
		if err := r.decode(&in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", data, err, want)
		}
	}
	var r DroppedRequest
	short, _ := hex.DecodeString("94" + hexUser + hexSession + hexKey + "08" + "a0")
	if err := r.decode(new(pack.NewCursor(short))); fault.CodeOf(err) != fault.InvalidArgument {
		t.Error(err)
	}
}

func TestShortRepliesAreErrors(t *testing.T) {
	list := func(in *pack.Cursor) error { _, err := DecodeListReply(in); return err }
	count := func(in *pack.Cursor) error { _, err := DecodeCountReply(in); return err }
	entered := func(in *pack.Cursor) error { _, err := DecodeEnteredEvent(in); return err }
	changed := func(in *pack.Cursor) error { _, err := DecodeChangedEvent(in); return err }
	for _, c := range []struct {
		data   string
		decode func(*pack.Cursor) error
		want   string
	}{
		{"90", count, "at least 1"},
		{"9201", list, "elements with"},
		{"930190" + "c40101", list, "session id"},
		{"930191" + "92" + hexSession + hexUser, list, "at least 3"},
		{"930191" + "93" + "c40101", list, "session id"},
		{"92" + "c0" + "01", entered, "want an array"},
		{"91" + hexStream, entered, "at least 2"},
		{"98" + hexStream + "01" + "91" + hexMember + "91" + "91" + hexSession + "909090", changed, "at least 2"},
		{"97" + hexStream + "01" + "90" + "90" + "90" + "0000", changed, "at least 8"},
	} {
		b, err := hex.DecodeString(c.data)
		if err != nil {
			t.Fatal(err)
		}
		in := pack.NewCursor(b)
		if err := c.decode(&in); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.data, err, c.want)
		}
	}
}
