package meta

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
)

// TestMigrations checks that the slot table tracks migrations, that only a migration's latest attempt can complete, and
// that empty shards are retired.
func TestMigrations(t *testing.T) {
	l := newLog()
	founded := found(2)
	founded.Founder.LevelMax = 2
	for _, c := range []Command{founded, &SetLevel{Level: 1}} {
		if _, err := l.do(c); err != nil {
			t.Fatal(err)
		}
	}
	var slots []grid.Slot // the slots of shard 0
	for s := range grid.Slot(grid.Slots) {
		if founded.Table.Shard(s) == 0 {
			slots = append(slots, s)
		}
	}
	a, b := slots[0], slots[1]
	to := func(number int, slots ...grid.Slot) (all []shard.Destination) {
		for _, s := range slots {
			all = append(all, shard.Destination{Slot: s, To: number})
		}
		return all
	}
	for i, c := range []exchange{
		{&Reshard{Moves: to(1, a, b), Version: 1}, 0, "before the upgrade of the cluster is ended", true},
		{&SetLevel{Level: 2}, 0, "", false},
		{&Reshard{Moves: to(1, a, b), Version: 7}, 0, "at version 7, and is at 1; plan it", true},
		{&Reshard{Moves: to(2, a, b), Version: 1}, 0, "there are 2", true},
		{&Reshard{Moves: to(1, b, a), Version: 1}, 0, "by rising number", true},
		{&Reshard{Founders: [][]uint32{{9}}, Version: 1}, 0, "node 9 is not live", true},
		{&Reshard{Leaving: []int{1}, Moves: to(1, a), Version: 1}, 0, "shard 1 is to end", true},
		{&Reshard{Moves: to(1, a, b), Version: 1, Order: 5}, 0, "", false},
		{&Reshard{Moves: to(1, a, b), Version: 1, Order: 5}, 0, "", true}, // a retry changes nothing
		{&Reshard{Moves: to(1, a, b), Version: 1, Order: 6}, 0, "2 slots are on their way already", true},
		{&Reshard{Moves: to(1, a), Version: 2}, 0, "2 slots are on their way already", true},
		{&Switch{[]shard.Move{{Slot: a, Epoch: 1}}}, 0, "has ended or restarted", true},
		{&Restart{[]shard.Move{{Slot: a, Epoch: 2}}}, 0, "", false},
		{&Switch{[]shard.Move{{Slot: a, Epoch: 2}}}, 0, "has ended or restarted", true},
		{&Restart{[]shard.Move{{Slot: a, Epoch: 2}}}, 0, "has ended or restarted", true},
		{&Switch{[]shard.Move{{Slot: a, Epoch: 3}, {Slot: b, Epoch: 1}}}, 1, "", false}, // only one of two switches
		{&Switch{[]shard.Move{{Slot: a, Epoch: 3}}}, 1, "", true},
		{&Cancel{}, 0, "", false},
		{&Cancel{}, 0, "", true},
		{&Switch{[]shard.Move{{Slot: b, Epoch: 2}}}, 0, "has ended or restarted", true},
		{&SetPace{Paused: new(true)}, 0, "", false},
		{&SetPace{Rate: new(uint64(9))}, 0, "", false}, // setting the rate does not unpause
		{&SetPace{Paused: new(true), Rate: new(uint64(9))}, 0, "", true},
		{&Reshard{Moves: to(0, a), Version: 6}, 0, "at version 6, and is at 7; plan it", true},
		{&Reshard{Moves: to(0, a), Version: 7}, 0, "", false},
		{&Switch{[]shard.Move{{Slot: a, Epoch: 8}}}, 1, "", false},
		{&Retire{Shard: 0}, 0, "is not to end", true},
		{&Reshard{Founders: [][]uint32{{1}}, Leaving: []int{0}, Moves: to(2, slots...), Version: 9}, 0, "", false},
		{&Retire{Shard: 0}, 0, "serves slots yet", true},
	} {
		c.check(t, l, i)
		if at := l.Topology().Table; i == 17 && (at.Shard(a) != 1 || at.Since(a) != 3 || at.Since(b) != 0) {
			t.Errorf("slot %d is at shard %d since %d, slot %d since %d", a, at.Shard(a), at.Since(a), b, at.Since(b))
		}
	}
	for _, m := range l.Topology().Table.Migrations() {
		if m.To != 2 || m.Epoch != 10 {
			t.Fatalf("%+v is on its way", m)
		}
		if _, err := l.do(&Switch{[]shard.Move{{Slot: m.Slot, Epoch: m.Epoch}}}); err != nil {
			t.Fatal(err)
		}
	}
	ends := Plan(l.Topology(), World{})
	if len(ends) != 1 || *ends[0].(*Retire) != (Retire{Shard: 0}) {
		t.Fatalf("planned are %+v", ends)
	}
	if _, err := l.do(ends[0]); err != nil || !l.Topology().Shards[0].Retired() {
		t.Fatal(err, l.Topology().Shards)
	}
	if _, err := l.do(&Reshard{Moves: to(0, a), Version: l.Topology().Table.Version}); err == nil {
		t.Error("slots go to a shard that has ended")
	}
	if again, err := DecodeTopology(l.Topology().Append(nil)); err != nil || !again.Shards[0].Retired() {
		t.Fatal(err)
	}
}

// TestDrain checks that a node can be drained only if other nodes can take its replicas.
func TestDrain(t *testing.T) {
	l := newLog()
	founded := found(1)
	founded.Founder.LevelMax = 2
	for i, c := range []exchange{
		{founded, 1, "", false},
		{&Drain{Number: 1}, 1, "before the upgrade of the cluster is ended", true},
		{&SetLevel{Level: 2}, 0, "", false},
		{&Drain{Number: 1}, 1, "start another node first", true},
		{&Drain{Number: 7}, 0, "knows no node 7", true},
	} {
		c.check(t, l, i)
	}
}

// TestWishes checks that an operator's resharding request becomes one command that lists each slot's destination.
func TestWishes(t *testing.T) {
	l := newLog()
	founded := found(4)
	founded.Level, founded.Founder.LevelMax = 2, 2
	do := func(c Command) {
		t.Helper()
		if _, err := l.do(c); err != nil {
			t.Fatal(err)
		}
	}
	do(founded)
	// fulfil completes all migrations and retirements of a request.
	fulfil := func(w ReshardRequest) (moved int) {
		t.Helper()
		c, err := l.Topology().Reshard(w)
		if err != nil {
			t.Fatal(err)
		}
		do(c)
		for _, m := range l.Topology().Table.Migrations() {
			do(&Switch{[]shard.Move{{Slot: m.Slot, Epoch: m.Epoch}}})
		}
		for _, c := range retirements(l.Topology()) {
			do(c)
		}
		return len(c.Moves)
	}
	slots := func() (all []int) {
		all = make([]int, len(l.Topology().Shards))
		for s := range grid.Slot(grid.Slots) {
			all[l.Topology().Table.Shard(s)]++
		}
		return all
	}
	for _, x := range []struct {
		ReshardRequest
		moved int
		want  []int
	}{
		{ReshardRequest{Add: 4}, 2048, []int{512, 512, 512, 512, 512, 512, 512, 512}},
		{ReshardRequest{Remove: []int{3, 1}}, 1024, []int{683, 0, 683, 0, 683, 683, 682, 682}},
		{ReshardRequest{Slots: []grid.Slot{7, 8, 9}, To: 0}, -1, nil},
		{ReshardRequest{Balance: true}, -1, []int{683, 0, 683, 0, 683, 683, 682, 682}},
	} {
		moved := fulfil(x.ReshardRequest)
		if x.moved >= 0 && moved != x.moved {
			t.Errorf("%+v: %d slots moved, want %d", x.ReshardRequest, moved, x.moved)
		}
		if got := slots(); x.want != nil && !slices.Equal(got, x.want) {
			t.Errorf("%+v: the shards have %v slots, want %v", x.ReshardRequest, got, x.want)
		}
	}
	for _, w := range []ReshardRequest{{Remove: []int{1}}, {Remove: []int{8}}, {Remove: []int{0, 2, 4, 5, 6, 7}},
		{Add: 2000},
		{Slots: []grid.Slot{1}, To: 3}} {
		if c, err := l.Topology().Reshard(w); err == nil {
			t.Errorf("%+v gives %+v", w, c)
		}
	}
}
