package cluster

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// recording holds testdata/messages.txt, the bytes of release d3e51e44 and of later additions. Add a line for a new
// message, but never change one.
type recording map[string][]byte

func readRecording(t testing.TB) recording {
	text, err := os.ReadFile("testdata/messages.txt")
	if err != nil {
		t.Fatal(err)
	}
	all := recording{}
	for line := range strings.Lines(string(text)) {
		name, digits, _ := strings.Cut(strings.TrimSpace(line), " ")
		if all[name], err = hex.DecodeString(digits); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

func (r recording) check(t *testing.T, name string, got []byte) {
	t.Helper()
	if len(got) == 0 || !bytes.Equal(got, r[name]) {
		t.Errorf("got: %s %x\nrecorded: %x", name, got, r[name])
	}
}

// recorder stands for the other nodes. It keeps the last message, and gives the same reply to all.
type recorder struct {
	peer.NoPeers
	last, reply []byte
}

func (r *recorder) Call(_ uint32, c peer.Channel, body []byte, done peer.Done) {
	r.Ask("", c, body, done)
}

func (r *recorder) Ask(_ string, _ peer.Channel, body []byte, done peer.Done) {
	r.last = body
	done(r.reply, nil)
}

type noResults struct{}

func (noResults) Buffer() []byte { return nil }
func (noResults) Done([]byte)    {}

// recordedNode returns node 2 of a cluster in which node 1 leads the meta group and holds shard 1.
func recordedNode(t *testing.T) (*Node, *recorder) {
	n, peers := testNode(t, vfs.NewMem()), &recorder{reply: done(nil)}
	n.peers, n.cuts, n.proposals = peers, make(chan cutRequest, 1), make(chan proposal, 1)
	n.options.Sessions = func() int { return 0 }
	n.leaderHint.Store(1)
	for i, c := range []meta.Command{
		&meta.Bootstrap{Cluster: grid.ID{1}, Incarnation: 1, Level: 1, Replicas: 1, Table: shard.NewTable(2),
			Founder: meta.Profile{Identity: meta.Identity{1}, Peer: "a:1", LevelMax: 1, DeadAfter: 1e9}},
		&meta.Report{Shard: 1, Configuration: meta.Configuration{Term: 1, Voters: []uint32{1}}},
	} {
		e := shard.Entry{Level: 1, At: 1, Origin: 1, Number: uint64(i + 1), Count: 1}
		err := e.Decode((&slot.Command{Kind: c.Kind(), Body: c.Append(nil)}).Append(e.AppendHead(nil)))
		if err != nil || n.meta.Apply(e.Number, &e, noResults{}, nil) != nil || n.meta.Topology().Version != e.Number {
			t.Fatalf("%T was not applied: %v", c, err)
		}
	}
	return n, peers
}

func somePlan() recovery {
	var l Loss
	l.findLostGroups(twoOfFive(), fourShards())
	l.recovery.generation, l.recovery.at = 1<<randomBits+5, 1<<50
	l.recovery.keptUntil = 0 // see "plan/kept"
	return l.recovery
}

func TestRecordedRequests(t *testing.T) {
	recorded, ctx := readRecording(t), t.Context()
	n, peers := recordedNode(t)
	n.recovery = somePlan()
	b := clusterBackup{Node: n, ctx: ctx, id: 1 << 63, nodes: []uint32{1}}
	for name, send := range map[string]func(){
		"join":         func() { peers.last = encode(&joinRequest{[]byte("c"), 0, Shape{300, 3}, false}) },
		"transfer":     func() { peers.last = encode(&transfer{group: 1024, term: 1 << 40, to: 3}) },
		"propose":      func() { n.propose(&meta.Forget{Number: 300}, func([]byte, error) {}) },
		"status":       func() { _, _ = n.Survey(ctx, true) },
		"status/quick": func() { _, _ = n.QuickSurvey(ctx) },
		"recovery":     func() { _ = n.awaitSurvivors() },
		"slots":        func() { _, _ = n.SlotDigests(ctx, 1) },
		"report":       func() { n.Gather(ctx, "topic", []byte("q")) },
		"cut/keep":     func() { b.tell(cutKeep) },
		"cut/piece":    func() { _, _ = b.pull(io.Discard, 1, 300) },
		"cut/copies":   func() { _ = b.askEach(b.nodes, cutCopies, nil, nothing) },
		"cut/write":    func() { _ = b.askEach(b.nodes, cutWrite, map[uint32][]byte{1: []byte("job")}, nothing) },
	} {
		peers.last = nil
		send()
		recorded.check(t, name, peers.last)
	}
}

func TestRecordedRequestsAreServed(t *testing.T) {
	recorded := readRecording(t)
	n, peers := recordedNode(t)
	answers := make(chan []byte, 1)
	take := func(message []byte) { n.take(grid.OriginOf(1, 1), message, func(b []byte) { answers <- b }) }
	call := func(message []byte) ([]byte, error) {
		take(message)
		body, _, again, err := answerOf(<-answers)
		if again {
			err = errNoLeader
		}
		return body, err
	}

	if _, err := call(recorded["join"]); err != nil {
		t.Error("join:", err)
	}
	recorded.check(t, "join/forwarded", peers.last)
	if _, err := call(peers.last); fault.CodeOf(err) != fault.Unavailable {
		t.Error("a join that was already forwarded:", err)
	}
	if _, err := call(recorded["propose"]); err != errNoLeader {
		t.Error("propose:", err)
	}
	if _, err := call(recorded["transfer"]); err != nil || n.transfers.take()[1024] != (transfer{1024, 1 << 40, 3}) {
		t.Error("transfer:", err)
	}
	// Releases up to d3e51e44 send the last form, and later ones may add fields.
	for _, message := range []string{string(recorded["status/quick"]), "\x94\x06\xc2\xc2\x01", "\x92\x06\xc3"} {
		if body, err := call([]byte(message)); err != nil || new(NodeStatus).decode(body) != nil {
			t.Errorf("status %x: %x, %v", message, body, err)
		}
	}
	if body, err := call(recorded["slots"]); err != nil || string(body) != "\x91\x00" {
		t.Errorf("slots: %x, %v", body, err)
	}
	n.options.Report = func(topic string, request []byte) ([]byte, error) { return append(request, topic...), nil }
	if body, err := call(recorded["report"]); err != nil || string(body) != "qtopic" {
		t.Errorf("report: %q, %v", body, err)
	}

	for name, want := range map[string][]any{
		"cut/keep": {cutKeep, 0, ""}, "cut/piece": {cutPiece, 300, ""},
		"cut/copies": {cutCopies, 0, ""}, "cut/write": {cutWrite, 0, "job"},
	} {
		if take(recorded[name]); len(n.cuts) == 0 {
			t.Fatalf("%s is refused: %q", name, <-answers)
		}
		if r := <-n.cuts; r.id != 1<<63 || !reflect.DeepEqual([]any{r.step, r.shard, string(r.argument)}, want) {
			t.Errorf("%s: %+v", name, r)
		}
	}
	if take(recorded["recovery"]); len(n.proposals) == 0 {
		t.Fatalf("the recovery is refused: %q", <-answers)
	}
	p := <-n.proposals
	recorded.check(t, "plan", p.recovery.append(nil))

	for name, message := range recorded {
		if strings.HasPrefix(name, "cut/") || name == "transfer" || name == "join" || name == "report" {
			if _, err := call(message[:len(message)-1]); fault.CodeOf(err) != fault.InvalidArgument {
				t.Errorf("%s without its last byte: %v", name, err)
			}
		}
	}
	if _, err := call([]byte("\x91\xce\x00\x01\x00\x04")); fault.CodeOf(err) != fault.Unimplemented {
		t.Error("an unknown message type:", err)
	}
}

func TestRecordedStatus(t *testing.T) {
	recorded := readRecording(t)
	n, _ := recordedNode(t)
	want := NodeStatus{Answered: true, Version: "v1", Sessions: 300, Replicas: []Replica{{Group: host.MetaGroup}},
		Database: grid.ID{1, 15: 2}, Fingerprints: map[string][]string{"a": {"b", "c"}, "d": {"e"}}}
	if err := cmp.Or(n.host.UseDatabase(want.Database), n.host.Start(host.MetaGroup, nil)); err != nil {
		t.Fatal(err)
	}
	n.options = Options{Version: want.Version, Sessions: func() int { return 300 },
		Secrets:      func() *Secrets { return &Secrets{Fingerprints: want.Fingerprints} },
		Full:         func() (bool, bool) { return want.DiskFull, want.MemoryFull },
		DatabaseDown: func() bool { return want.DatabaseDown },
		Finishing:    func() bool { return want.Finishing },
	}
	checkDecoded := func(name string, body []byte) {
		var got NodeStatus
		if err := got.decode(body); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is decoded as %+v, %v", name, got, err)
		}
	}
	for name, flag := range map[string]*bool{"state/disk": &want.DiskFull, "state/memory": &want.MemoryFull,
		"state/database": &want.DatabaseDown, "state/finishing": &want.Finishing, "state/quick": new(bool)} {
		*flag = true
		message := pack.AppendBool([]byte("\x93\x06\xc2"), name == "state/quick")
		answers := make(chan []byte, 1)
		n.take(grid.OriginOf(1, 1), message, func(answer []byte) { answers <- answer })
		body, _, _, _ := answerOf(<-answers)
		recorded.check(t, name, body)
		checkDecoded(name, body)
		*flag = false
	}
	want.DatabaseDown = true
	checkDecoded("the reply of d3e51e44", recorded["state/d3e51e44"])

	// An idle replica has neither a digest nor a size.
	want = NodeStatus{Answered: true, Sessions: 300, Replicas: someBeat().replicas}
	want.Replicas[0].Digest, want.Replicas[0].Bytes = host.Digest{Index: 1, Sum: 2}, 5
	want.Replicas[1].Digest, want.Replicas[1].Bytes = host.Digest{Index: 3, Sum: 4}, 6
	checkDecoded("digests and sizes",
		append(someBeat().append([]byte("\x96\xa0")), "\x94\x01\x02\x03\x04\xc2\xc2\x92\x05\x06"...))
}

// TestRecordedReplies covers the replies, and the records in the data directory.
func TestRecordedReplies(t *testing.T) {
	recorded := readRecording(t)
	nodes := []peer.Node{{Number: 1, Address: "a:1"}, {Number: 300, Address: "b:2"}}
	plan, replicas := somePlan(), twoOfFive()[0]
	replicas.generation = plan.generation
	kept := plan
	kept.keptUntil = 1
	job := slotsJob{checkpoint.Job{Run: grid.ID{1, 15: 2}, Rate: 1 << 20}, []grid.Slot{3, 4095}}
	for name, got := range map[string][]byte{
		"plan/kept": kept.append(nil),
		"heartbeat": someBeat().append(nil),
		"plan":      plan.append(nil),
		"inventory": replicas.append(nil),
		"job":       job.append(nil),
		"joined": (&joinReply{cluster: grid.ID{1, 15: 2}, number: 3, peers: nodes, generation: 1 << 20,
			rollback: host.Rollback{At: 1 << 50}}).append(nil),
		"membership": (&membership{identity: meta.Identity{1, 15: 2}, cluster: grid.ID{3, 15: 4}, number: 5,
			alone: true, peers: nodes, generation: 1 << 20}).append(nil),
	} {
		recorded.check(t, name, got)
	}

	from, to := io.Pipe()
	x := cutShards{from: from, ended: make(chan uint64, 1)}
	x.ended <- 1 << 63
	go func() {
		_, _ = to.Write([]byte("state"))
		_ = to.Close()
	}()
	got, _ := x.piece(0)
	recorded.check(t, "piece", got)

	n, peers := recordedNode(t)
	peers.reply = done(got)
	var state bytes.Buffer
	b := clusterBackup{Node: n, ctx: t.Context()}
	if digest, err := b.pull(&state, 1, 0); err != nil || digest != 1<<63 || state.String() != "state" {
		t.Errorf("the piece is read as %q, %x, %v", &state, digest, err)
	}
}

// A node must not start from a record that it cannot understand.
func TestInvalidRecords(t *testing.T) {
	for want, c := range map[string]struct {
		key   string
		value []byte
	}{
		"format 2, this": {keyMembership, (&membership{format: 2}).append(nil)},
		"no group 1025":  {keyRecovery, (&recovery{groups: []recoveredGroup{{group: 1025}}}).append(nil)},
	} {
		if _, err := DescribeSetting(c.key, c.value); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
