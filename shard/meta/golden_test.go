package meta

import (
	"encoding/hex"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
)

// complete returns a command of each kind. All fields are set, and to different values, so that swapping two changes
// the bytes.
func complete() []Command {
	p := Profile{Identity: Identity{1, 15: 2}, Peer: "p:1", Client: "c:2", HTTP: "h:3", Zone: "z", LevelMin: 2,
		LevelMax: 300, DeadAfter: 15 * time.Second}
	moves := []shard.Move{{Slot: 7, Epoch: 2}, {Slot: 4095, Epoch: 1 << 40}}
	return []Command{
		&Bootstrap{Cluster: grid.ID{3, 15: 4}, Incarnation: 5, Nonce: 1 << 63, Founder: p, Level: 6, Replicas: 7,
			Table: shard.NewTable(1), Tokens: [][]byte{{8}, {9, 10}}, Server: []byte{11},
			Gone: grid.Fences{grid.OriginOf(2, 7), grid.OriginOf(5, 1)}},
		&Join{p},
		&Start{Number: 300, Incarnation: 3, Nonce: 1 << 63, Profile: p},
		&DeclareDead{Number: 300, Incarnation: 3},
		&Leave{Number: 301, Incarnation: 4},
		&Forget{Number: NumberMax},
		&Place{Shard: 200, Replicas: []uint32{1, 2, 300}, Version: 1 << 40},
		&Report{Shard: MetaGroup,
			Configuration: Configuration{Term: 2, Index: 900, Voters: []uint32{1, 300}, Learners: []uint32{4}}},
		&SetLevel{Level: 3},
		&SetKeys{Tokens: [][]byte{{1}, {2, 3}}, Server: []byte{4}, Version: 5},
		&SetReplicas{Replicas: 5, Version: 6},
		&Reshard{Founders: [][]uint32{{1, 300}, {2}},
			Moves:   []shard.Destination{{Slot: 3, To: 4}, {Slot: 4095, To: 301}},
			Leaving: []int{5, 302}, Version: 6, Order: 1 << 63},
		&Restart{moves},
		&Switch{moves[1:]},
		&Cancel{},
		&SetPace{Paused: new(true), Rate: new(uint64(1 << 20))},
		&Retire{Shard: 300},
		&Drain{Number: 300, Undo: true},
		&Loaded{Shard: 301},
		&Database{Number: 300, Active: true, Server: "s", Host: "h", Name: "n", Moved: 2},
		&Backups{Owner: grid.ID{1, 15: 2}, Last: 3},
	}
}

// TestRecordedBytes compares the commands with testdata/commands.txt, which holds the bytes of release d3e51e44. Add a
// line for a new command, but never change one.
func TestRecordedBytes(t *testing.T) {
	text, err := os.ReadFile("testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	recorded := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, want, _ := strings.Cut(strings.TrimSpace(line), " ")
		recorded[name] = want
	}
	check := func(name string, b []byte) {
		got := strings.Replace(hex.EncodeToString(b), "dc1000"+strings.Repeat("00", grid.Slots), "dc1000(owners)", 1)
		if got != recorded[name] {
			t.Errorf("got: %s %s\nrecorded: %q", name, got, recorded[name])
		}
	}
	checkCommand := func(c Command, variant string) {
		b := c.Append(nil)
		check(fmt.Sprintf("%#04x/%s%s", uint16(c.Kind()), reflect.TypeOf(c).Elem().Name(), variant), b)
		if got, err := Decode(c.Kind(), b); err != nil || !reflect.DeepEqual(got, c) {
			t.Errorf("%T%s is decoded as %+v, %v", c, variant, got, err)
		}
	}
	covered := map[grid.Kind]bool{}
	for _, c := range complete() {
		covered[c.Kind()] = true
		checkAllSet(t, reflect.ValueOf(c).Elem())
		checkCommand(c, "")
	}
	for kind := range 1 << 16 {
		if c := blank(grid.Kind(kind)); c != nil && !covered[grid.Kind(kind)] {
			t.Errorf("%T has no recorded bytes", c)
		}
	}

	first := complete()[0].(*Bootstrap)
	first.Gone = nil
	checkCommand(first, "/new")
	checkCommand(&SetPace{}, "/unchanged")
	checkCommand(&SetPace{Paused: new(false), Rate: new(uint64(0))}, "/zero")

	reply, decoded := Reply{Version: 1 << 40, Number: 300}, Reply{}
	check("Reply", reply.Append(nil))
	if err := decoded.Decode(reply.Append(nil)); err != nil || decoded != reply {
		t.Errorf("the reply is decoded as %+v, %v", decoded, err)
	}
}

func checkAllSet(t *testing.T, v reflect.Value) {
	for i := range v.NumField() {
		if f := v.Field(i); f.IsZero() {
			t.Errorf("%v.%s is not set", v.Type(), v.Type().Field(i).Name)
		} else if f.Kind() == reflect.Struct {
			checkAllSet(t, f)
		}
	}
}

// Replicas of different releases must accept and reject the same commands.
func TestCommandsOfOtherReleases(t *testing.T) {
	for _, c := range []struct {
		name string
		kind grid.Kind
		body string
		want Command // nil if the command is rejected
	}{
		{"no request ID", KindReshard, "\x94\x91\x91\x01\x92\x03\x04\x91\x05\x06", &Reshard{Founders: [][]uint32{{1}},
			Moves: []shard.Destination{{Slot: 3, To: 4}}, Leaving: []int{5}, Version: 6}},
		{"no version", KindReshard, "\x93\x90\x90\x90", nil},
		{"an unknown field", KindDrain, "\x93\x02\xc3\x91\x01", &Drain{Number: 2, Undo: true}},
		{"only unknown fields", KindCancel, "\x91\x01", &Cancel{}},
		{"bytes after the command", KindCancel, "\x90\x01", nil},
		{"half a move", KindSwitch, "\x93\x01\x02\x03", nil},
		{"a node number above NumberMax", KindForget, "\x91\xce\x00\x01\x00\x01", &Forget{}},
		{"a voter above NumberMax", KindReport, "\x92\x00\x94\x01\x01\x91\xce\x00\x01\x00\x01\x90", nil},
		{"a shard that overflows int", KindPlace, "\x93\xcf\xff\xff\xff\xff\xff\xff\xff\xff\x91\x01\x01", nil},
	} {
		if got, err := Decode(c.kind, []byte(c.body)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, %v, want %+v", c.name, got, err, c.want)
		}
	}
}
