package cluster

import (
	"encoding/hex"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

func someBeat() *heartbeat {
	return &heartbeat{origin: grid.OriginOf(2, 7), sessions: 300, replicas: []Replica{
		{Group: 0, Term: 3, Leads: true, Applied: 100, Last: 101, Index: 9,
			Voters: []uint32{1, 2}, Learners: []uint32{3}},
		{Group: 1024, Term: 4},
	}}
}

func TestBeatsAreReadAsTheyWereWritten(t *testing.T) {
	want := someBeat()
	var got heartbeat
	in := pack.NewCursor(want.append(nil))
	if err := got.decode(&in); err != nil || !reflect.DeepEqual(&got, want) {
		t.Errorf("%+v, %v, want %+v", got, err, want)
	}
}

// Status replies with fewer or more fields, from other releases, can be decoded.
func TestStatusOfOtherVersions(t *testing.T) {
	for fields, full := range map[int]bool{3: false, 5: true, 6: true} {
		b := pack.AppendString(pack.AppendArray(nil, fields), "v1")
		b = pack.AppendArray(someBeat().append(b), 0)
		for range fields - 3 {
			b = pack.AppendBool(b, true)
		}
		var s NodeStatus
		if err := s.decode(b); err != nil || s.Sessions != 300 || s.DiskFull != full || s.MemoryFull != full {
			t.Errorf("%d fields: %+v, %v", fields, s, err)
		}
	}
}

func TestAnswers(t *testing.T) {
	if body, _, again, err := answerOf(done([]byte("x"))); string(body) != "x" || again || err != nil {
		t.Errorf("%q, %v, %v", body, again, err)
	}
	at := peer.Node{Number: 7, Address: "a:1"}
	if _, leader, again, err := answerOf(redirect(at)); leader != at || !again || err != nil {
		t.Errorf("%v, %v, %v", leader, again, err)
	}
	_, _, again, err := answerOf(refused(fault.New(fault.FailedPrecondition, "no")))
	if fault.CodeOf(err) != fault.FailedPrecondition || again || !isPermanent(err) {
		t.Errorf("%v, %v", again, err)
	}
	if isPermanent(errNoLeader) || isPermanent(errors.New("the connection was lost")) {
		t.Error("an error that allows a retry is taken for final")
	}
}

// someSlots are the digests of two slots.
var someSlots = host.SlotDigests{Index: 300, All: []shard.SlotDigest{{Slot: 3, Sum: 1 << 63}, {Slot: 4000, Sum: 5}}}

// TestGolden pins the encodings that other releases must be able to read.
func TestGolden(t *testing.T) {
	order := transfer{group: 2, term: 300, to: 3}
	w := joinReply{cluster: grid.ID{1}, number: 3, peers: []peer.Node{{Number: 1, Address: "a:1"}},
		rollback: host.Rollback{At: 7}}
	s := membership{identity: meta.Identity{1}, cluster: grid.ID{2}, number: 3, peers: w.peers}
	id := func(first string) string { return "c410" + first + "000000000000000000000000000000" }
	for name, c := range map[string]struct {
		got  []byte
		want string
	}{
		"transfer": {encode(&order), "940502cd012c03"},
		"join":     {encode(&joinRequest{[]byte("c"), 1, Shape{7, 3}, false}), "9501c40163010703"},
		"propose":  {encode(&proposeRequest{0x0f01, []byte("c")}), "9302cd0f01c40163"},
		"beat": {someBeat().append(nil),
			"93cf0000020000000007cd012c9298" + "0003c364650992010291" + "0398cd040004c20000009090"},
		"welcome":  {w.append(nil), "95" + id("01") + "039201a3613a310007"},
		"slots":    {appendSlotDigests(nil, &someSlots), "95cd012c03cf8000000000000000cd0fa005"},
		"standing": {s.append(nil), "9701" + id("01") + id("02") + "03c29201a3613a3100"},
	} {
		if got := hex.EncodeToString(c.got); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// TestFieldsThatCameLater decodes messages from older releases, which omit the newer fields.
func TestFieldsThatCameLater(t *testing.T) {
	var w joinReply
	err := parse("", []byte("\x94\xc4\x10ABCDEFGHIJKLMNOP\x03\x90\x05"), w.decode)
	if err != nil || w.generation != 5 || w.rollback.At != 0 {
		t.Errorf("a reply to a join: %+v, %v", w, err)
	}
	var r recovery
	if err := parse("", []byte("\x93\x05\x90\x90"), r.decode); err != nil || r.generation != 5 || r.at != 0 {
		t.Errorf("a recovery: %+v, %v", r, err)
	}
}

// Status replies and the meta leader's heartbeat ages are decoded correctly.
func TestStatusAndLastSeen(t *testing.T) {
	b := pack.AppendString(pack.AppendArray(nil, 4), "v1.2.3")
	b = pack.AppendUint(pack.AppendArray(someBeat().append(b), 2), 70)
	b = pack.AppendUint(pack.AppendUint(b, 1<<63), 9) // 9 is an extra field from a future release
	want := someBeat().replicas
	want[0].Digest = host.Digest{Index: 70, Sum: 1 << 63}
	var s NodeStatus
	if err := s.decode(b); err != nil || !s.Answered || s.Version != "v1.2.3" || s.Sessions != 300 ||
		!reflect.DeepEqual(s.Replicas, want) {
		t.Errorf("%+v, %v", s, err)
	}
	silent, err := decodeLastSeen([]byte("\x92\x92\x01\x00\x93\x02\xcd\x03\xe8\x07"))
	if err != nil || len(silent) != 2 || silent[2] != time.Millisecond {
		t.Errorf("%v, %v", silent, err)
	}
}

// FuzzMessage decodes arbitrary peer messages and checks that valid ones round-trip.
func FuzzMessage(f *testing.F) {
	for _, message := range readRecording(f) {
		f.Add(message)
	}
	f.Add(someBeat().append(nil))
	f.Add(done([]byte("x")))
	f.Add((&joinReply{number: 3, peers: []peer.Node{{Number: 1, Address: "a:1"}}}).append(nil))
	f.Add((&membership{number: 3}).append(nil))
	f.Add((&recovery{generation: 1, groups: []recoveredGroup{{node: 1, term: 2}}}).append(nil))
	f.Add((&recovery{generation: 1, at: 7}).append(nil))
	f.Add((&joinReply{number: 3, rollback: host.Rollback{At: 7}}).append(nil))
	f.Add(twoOfFive()[0].append(nil))
	f.Add(appendSlotDigests(nil, &someSlots))
	f.Fuzz(func(t *testing.T, data []byte) {
		var s heartbeat
		in := pack.NewCursor(data)
		if s.decode(&in) == nil {
			var again heartbeat
			in := pack.NewCursor(s.append(nil))
			if err := again.decode(&in); err != nil || !reflect.DeepEqual(s, again) {
				t.Errorf("%+v became %+v, %v", s, again, err)
			}
		}
		var at membership
		if parse("", data, at.decode) == nil {
			var again membership
			if err := parse("", at.append(nil), again.decode); err != nil || !reflect.DeepEqual(at, again) {
				t.Errorf("%+v became %+v, %v", at, again, err)
			}
		}
		var w joinReply
		if parse("", data, w.decode) == nil && len(w.peers) > nodesMax {
			t.Errorf("%d nodes", len(w.peers))
		}
		var r recovery
		if parse("", data, r.decode) == nil {
			var again recovery
			if err := parse("", r.append(nil), again.decode); err != nil || !reflect.DeepEqual(r, again) {
				t.Errorf("%+v became %+v, %v", r, again, err)
			}
		}
		if d, err := decodeSlotDigests(data); err == nil {
			again, err := decodeSlotDigests(appendSlotDigests(nil, &d))
			if err != nil || !reflect.DeepEqual(d, again) {
				t.Errorf("%+v became %+v, %v", d, again, err)
			}
		}
		_ = parse("", data, new(inventory).decode)
		_ = parse("", data, new(piece).decode)
		for _, r := range []interface{ read(*pack.Cursor, int) error }{new(joinRequest), new(proposeRequest),
			new(transfer), new(statusRequest), new(slotsRequest), new(cutRequest), new(reportRequest)} {
			in := pack.NewCursor(data)
			_ = r.read(&in, in.Array())
		}
		_, _, _, _ = answerOf(data)
		_, _ = decodeLastSeen(data)
		var seen NodeStatus
		_ = seen.decode(data)
	})
}
