package cluster

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// twoOfFive returns the replicas and connections that the two survivors of a five-node cluster report.
func twoOfFive() []inventory {
	tail := func(group int, current, term, index uint64, voters ...uint32) host.Tail {
		return host.Tail{Group: group, Current: current, Term: term, Index: index, At: 9, Voters: voters}
	}
	return []inventory{
		{node: peer.Node{Number: 1, Address: "a:1"}, reaches: []uint32{2}, tails: []host.Tail{
			tail(0, 3, 3, 20, 1, 2, 3), tail(1, 7, 4, 50, 1, 3, 4), tail(host.MetaGroup, 2, 2, 99, 1, 2, 3, 4, 5)}},
		{node: peer.Node{Number: 2, Address: "b:1"}, reaches: []uint32{1}, tails: []host.Tail{
			tail(0, 3, 3, 20, 1, 2, 3), tail(2, 5, 5, 60, 2, 4, 5), tail(host.MetaGroup, 2, 2, 100, 1, 2, 3, 4, 5)}},
	}
}

func fourShards() *meta.Topology {
	t := &meta.Topology{Version: 1, Shards: make([]meta.Shard, 4)}
	for i := range t.Shards {
		t.Shards[i].Replicas = []uint32{3, 4, 5}
	}
	t.Shards[3].Configuration = meta.Configuration{Term: 8, Voters: []uint32{3, 4, 5}}
	return t
}

// Each group without a majority continues from its most up-to-date replica, in a new term. A group with no replica
// restarts empty.
func TestTheBestReplicaGoesOn(t *testing.T) {
	var l Loss
	l.findLostGroups(twoOfFive(), fourShards())
	want := []recoveredGroup{
		{node: 1, group: 1, lastTerm: 4, lastIndex: 50, term: 8},
		{node: 2, group: 2, lastTerm: 5, lastIndex: 60, term: 6},
		{node: 2, group: 3, term: 9},
		{node: 2, group: host.MetaGroup, lastTerm: 2, lastIndex: 100, term: 3},
	}
	var got recovery
	if err := parse("", l.recovery.append(nil), got.decode); err != nil || !reflect.DeepEqual(got.groups, want) ||
		len(got.survivors) != 2 {
		t.Errorf("%+v, %v, want %+v", got, err, want)
	}
	me := &Node{self: membership{number: 2}, recovery: got}
	for _, c := range []struct {
		number int
		known  uint64
		want   bool
	}{{3, 8, true}, {3, 9, false}, {1, 0, false}, {0, 0, false}} {
		s := &meta.Shard{Replicas: []uint32{3}, Term: c.known}
		if is := me.recoveredHere(c.number, s); is != c.want {
			t.Errorf("node 2 has shard %d, known in term %d: %v", c.number, c.known, is)
		}
	}
}

// A cluster is not recovered by force while it may recover by itself, or nodes are unaccounted for.
func TestWhyThereIsNoRecovery(t *testing.T) {
	for want, change := range map[string]func(*Loss, []inventory){
		"":                              func(*Loss, []inventory) {},
		"have a majority":               func(l *Loss, _ []inventory) { l.Groups = nil },
		"retry in 8s":                   func(l *Loss, _ []inventory) { l.Lost[0].Silent = 3 * time.Second },
		"node 4 is connected to node 2": func(_ *Loss, all []inventory) { all[1].reaches = []uint32{1, 4} },
		"command on node 2":             func(_ *Loss, all []inventory) { all[1].generation = 1 << randomBits },
		"255 forced":                    func(l *Loss, _ []inventory) { l.Recoveries = 255 },
	} {
		l, all := &Loss{Lost: []LostNode{{peer.Node{Number: 3}, time.Minute}}}, twoOfFive()
		l.findLostGroups(all, fourShards())
		change(l, all)
		err := l.refuse(all, 10*time.Second, 0)
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestRemainsAreReadAsTheyWereWritten(t *testing.T) {
	want := twoOfFive()[0]
	want.generation = 1<<randomBits + 5
	var got inventory
	err := parse("", want.append(nil), got.decode)
	if got.node = want.node; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v, want %+v", got, err, want)
	}
}
