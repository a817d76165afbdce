package host

import (
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// TestEntriesBehindASnapshotComeTwice resends the entries after a snapshot, as a leader does when the response is lost.
func TestEntriesBehindASnapshotComeTwice(t *testing.T) {
	const snapshotEnds, term = 7, 2
	log, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	conf := raft.DefaultConfig()
	conf.LocalID, conf.LogOutput = "a", io.Discard
	to, inner := raft.NewInmemTransport("")
	sink, err := snapshots.Create(1, snapshotEnds, term, raft.Configuration{}, 1, inner)
	if err == nil {
		_, err = sink.Write([]byte{0x90})
	}
	if err == nil {
		err = sink.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	l := newLease(clock.Real(), "a", time.Second, threeVoters)
	tr := newTransport(inner, l, func() bool { return false }, 0, logEnd{},
		log, new(atomic.Bool))
	tr.listen()
	r, err := raft.NewRaft(conf, &raft.MockFSM{}, log, log, snapshots, tr)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := r.Shutdown().Error(); err != nil {
			t.Error(err)
		}
		if err := tr.Close(); err != nil {
			t.Error(err)
		}
	}()
	_, leader := raft.NewInmemTransport("leader")
	defer leader.Close()
	leader.Connect(to, inner)
	// Send the entries after the snapshot twice. Then resend from indexes that the snapshot already covers, as a leader
	// would after missing more replies.
	for i, before := range []uint64{snapshotEnds, snapshotEnds, snapshotEnds - 2, 0} {
		args := &raft.AppendEntriesRequest{
			ProtocolVersion: raft.ProtocolVersionMax, Addr: []byte("leader"),
			Term: term, PrevLogEntry: before, PrevLogTerm: term,
		}
		for index := before + 1; index <= snapshotEnds+2; index++ {
			args.Entries = append(args.Entries, &raft.Log{Index: index, Term: term})
		}
		var answer raft.AppendEntriesResponse
		if err := leader.AppendEntries("a", to, args, &answer); err != nil || !answer.Success {
			t.Errorf("time %d: %+v, %v", i+1, answer, err)
		}
	}
	tr.applied = r.AppliedIndex
	older := &raft.InstallSnapshotRequest{Term: term, LastLogIndex: snapshotEnds - 1, LastLogTerm: term}
	older.RPCHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, Addr: []byte("leader")}
	err = leader.InstallSnapshot("a", to, older, &raft.InstallSnapshotResponse{}, strings.NewReader(""))
	if !errors.Is(err, errOlder) {
		t.Errorf("a snapshot that ends before what is applied: %v", err)
	}
}

// TestADeadNodeSaysNothing checks that no responses are sent after storage has failed, since they would acknowledge
// unwritten data.
func TestADeadNodeSaysNothing(t *testing.T) {
	_, inner := raft.NewInmemTransport("a")
	var dead atomic.Bool
	tr := newTransport(inner, leaseOf(&handClock{now: 1}), func() bool { return false }, 0, logEnd{},
		emptyLog, &dead)
	tr.listen()
	defer tr.Close()
	entries := &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 5, PrevLogTerm: 1}
	if err := errors.Join(tr.screen(entries), tr.silent(1)); err != nil {
		t.Fatal(err)
	}
	dead.Store(true)
	if err := tr.screen(entries); !errors.Is(err, errDead) {
		t.Errorf("it answers another leader: %v", err)
	}
	if err := tr.silent(1); !errors.Is(err, errDead) {
		t.Errorf("it goes on as a leader: %v", err)
	}
}
