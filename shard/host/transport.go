package host

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/files"
)

var (
	errDiskStalled = errors.New("this node's disk is stalled, so it is giving up leadership")
	errDead        = errors.New("this node's storage has failed")
	errHandedOver  = errors.New("this node is transferring its leadership")
	errOlder       = errors.New("the snapshot is older than this replica's state")
	errQuiet       = errors.New("this node has just started and does not vote until any earlier " +
		"lease has expired")
)

// transport wraps a raft.Transport with rules that Raft does not provide:
//
//   - It records requests and replies for the lease.
//   - It rejects votes for one HeartbeatTimeout after startup.
//   - It stops sending as leader while the disk is stalled and others are faster.
//   - It lets an election last as long as its syncs (campaign.go).
//   - It stops sending in a term whose leadership was transferred. That term has no lease, so if
//     the transfer fails, Raft must step down for reads to work again.
//   - It neither sends nor receives after a fatal error (see raftLog).
type transport struct {
	raft.Transport
	hook    Hook // if nil, a separate goroutine filters incoming requests
	lease   *lease
	clock   clock.Clock
	stalled func() bool  // see Group.diskStalled
	quiet   atomic.Bool  // just started, so vote requests are rejected
	dropped logEnd       // end of the log when the replica was last dropped
	dead    *atomic.Bool // set after a fatal error; see Host.fatal
	muted   *atomic.Bool // see Host.Mute

	mayVoteWith func(node uint32) bool // see Options

	timeout     time.Duration   // Options.HeartbeatTimeout
	leaving     <-chan struct{} // closed when the replica is to stop
	lastContact atomic.Int64    // time of the last request from a leader, in µs

	// leaderCommit is the first commit index received from a leader, or 0 if there was none yet.
	leaderCommit atomic.Uint64
	log          logBounds
	unsynced     *unsynced
	// sendSnapshot sends a shard's snapshot with its segments.
	sendSnapshot func(
		uint32, raft.InstallSnapshotRequest, *files.SnapshotReader, files.SnapshotSend) error
	// applied, if set, returns the last index that Raft has applied.
	applied func() uint64
	// screenSpace, if set, rejects requests for which the disk has no room.
	screenSpace func(command any) error

	leads      func(term uint64) bool // reports whether Raft currently leads in term
	election   *campaign
	beat       *beat
	quiescence quiescence
	transfers  transfers

	incoming chan raft.RPC
	stop     chan struct{}
	stopOnce sync.Once
	done     sync.WaitGroup
}

// logBounds returns a log's first and last index, which are 0 if it is empty.
type logBounds interface {
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
}

func newTransport(
	inner raft.Transport, l *lease, stalled func() bool, timeout time.Duration,
	dropped logEnd, log logBounds, dead *atomic.Bool,
) *transport {
	t := &transport{Transport: inner, lease: l, clock: l.clock, stalled: stalled,
		dropped: dropped, log: log, dead: dead, timeout: timeout, stop: make(chan struct{}),
		unsynced: new(unsynced), muted: new(atomic.Bool)}
	if timeout > 0 { // use a timer, which wall clock changes do not affect
		t.quiet.Store(true)
		t.clock.AfterFunc(timeout, func() { t.quiet.Store(false) })
	}
	return t
}

// listen starts to screen incoming requests. Other goroutines read t's fields from then on.
func (t *transport) listen() {
	if hook, ok := t.Transport.(Hook); ok {
		t.hook = hook
		hook.Screen(t.screen)
		hook.OnAnswer(t.onAnswer)
		return
	}
	t.incoming = make(chan raft.RPC)
	t.done.Go(t.receive)
}

// Consumer returns the channel of incoming requests for Raft.
func (t *transport) Consumer() <-chan raft.RPC {
	if t.hook != nil {
		return t.Transport.Consumer()
	}
	return t.incoming
}

// receive filters incoming requests and passes the accepted ones to Raft.
func (t *transport) receive() {
	for {
		select {
		case rpc := <-t.Transport.Consumer():
			if err := t.screen(rpc.Command); err != nil {
				rpc.Respond(nil, err)
				continue
			}
			t.hand(rpc)
		case <-t.stop:
			return
		}
	}
}

// screen inspects an incoming request and returns an error if Raft must not see it.
func (t *transport) screen(command any) error {
	if t.dead.Load() {
		return errDead
	}
	if t.muted.Load() {
		return errUnchecked
	}
	if candidate, is := candidateOf(command); is {
		if err := t.screenElection(candidate); err != nil {
			return err
		}
	}
	if t.early(command) {
		return errQuiet
	}
	if t.candidateBehind(command) {
		return errDropped
	}
	if t.older(command) {
		return errOlder
	}
	if t.screenSpace != nil {
		if err := t.screenSpace(command); err != nil {
			return err
		}
	}
	a, ok := command.(*raft.AppendEntriesRequest)
	if !ok {
		return t.screenCandidate(command)
	}
	t.lastContact.Store(t.clock.Micros())
	if a.LeaderCommitIndex > 0 {
		t.leaderCommit.CompareAndSwap(0, a.LeaderCommitIndex)
	}
	t.trimCompacted(a)
	return nil
}

// older reports whether a request would install a snapshot that is older than this replica's state.
// Such a request must be rejected, or Raft would discard later entries that the leader relies on.
// After a server is removed and added again, the leader's old replication goroutine may still send
// such a snapshot.
func (t *transport) older(command any) bool {
	s, is := command.(*raft.InstallSnapshotRequest)
	return is && t.applied != nil && s.LastLogIndex < t.applied()
}

// trimCompacted removes entries from an incoming request if this replica has already compacted them
// into a snapshot. That is safe, because such entries are committed. A leader resends them if it
// missed a reply. Without trimming, Raft would reject every resend, because the preceding entry is
// no longer in the log.
func (t *transport) trimCompacted(a *raft.AppendEntriesRequest) {
	first, err := t.log.FirstIndex()
	if err != nil || isHeartbeat(a) {
		return
	}
	hasPrevious := a.PrevLogEntry+1 > first
	if hasPrevious {
		return
	}
	a.PrevLogEntry = 0
	a.PrevLogTerm = 0
	for len(a.Entries) > 0 && a.Entries[0].Index < first {
		a.Entries = a.Entries[1:]
	}
	if len(a.Entries) == 0 { // commit nothing newer, as our log may differ from the leader's
		a.LeaderCommitIndex = min(a.LeaderCommitIndex, first-1)
	}
}

// early reports whether command is a vote request that arrives too soon after startup. Before it
// restarted, this node may have extended a leader's lease, and that lease may still be valid.
// Leadership transfers are exempt, because the old leader has already ended its lease.
func (t *transport) early(command any) bool {
	switch r := command.(type) {
	case *raft.RequestVoteRequest:
		return !r.LeadershipTransfer && t.quiet.Load()
	case *raft.RequestPreVoteRequest:
		return t.quiet.Load()
	}
	return false
}

func (t *transport) hand(rpc raft.RPC) {
	select {
	case t.incoming <- rpc:
	case <-t.stop:
		rpc.Respond(nil, raft.ErrTransportShutdown)
	}
}

// campaign makes this node start a Raft election immediately.
func (t *transport) campaign() {
	answer := make(chan raft.RPCResponse, 1)
	head := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	rpc := raft.RPC{Command: &raft.TimeoutNowRequest{RPCHeader: head}, RespChan: answer}
	if t.hook != nil {
		t.hook.Inject(rpc)
		return
	}
	t.hand(rpc)
}

// AppendEntries sends entries or a heartbeat, and records the reply for the lease.
func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress,
	args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if isHeartbeat(args) {
		t.quiescence.wait(id)
	}
	for {
		sent, err := t.sending(args)
		if err != nil {
			return err
		}
		err = t.Transport.AppendEntries(id, target, args, resp)
		if err == nil {
			t.answered(id, args, resp, sent)
			return nil
		}
		if !t.lease.missed(id, args.Term, isHeartbeat(args)) {
			return err
		}
	}
}

// sending returns the send time (µs) for a request, or an error if this node must not act as leader
// in the request's term. It limits the request's commit index to this node's synced entries.
func (t *transport) sending(args *raft.AppendEntriesRequest) (at int64, err error) {
	if err := t.silent(args.Term); err != nil {
		return 0, err
	}
	if commit := t.unsynced.limit(args.LeaderCommitIndex); commit != args.LeaderCommitIndex {
		args.LeaderCommitIndex = commit // a request that is sent again must not be written to
	}
	// The lease counts from before the request leaves, so it ends before the follower's timeout.
	at = t.clock.Micros()
	t.lease.enter(args.Term)
	return at, nil
}

// silent returns an error if this node must not send Raft requests as the leader of the given term.
func (t *transport) silent(term uint64) error {
	switch {
	case t.dead.Load():
		return errDead
	case t.muted.Load():
		return errUnchecked
	case t.stalled():
		return errDiskStalled
	case t.lease.ended(term):
		return errHandedOver
	}
	return nil
}

func (t *transport) answered(id raft.ServerID, args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse, sent int64) {
	if !resp.Success || resp.Term != args.Term {
		t.lease.refused(id, args.Term)
		return
	}
	stored := args.PrevLogEntry // the follower's last matching index; 0 for a heartbeat
	if n := len(args.Entries); n > 0 {
		stored = args.Entries[n-1].Index
	}
	t.lease.answered(id, args.Term, sent, stored)
}

// InstallSnapshot sends a snapshot, unless this node must no longer act as leader.
func (t *transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress,
	args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	if err := t.silent(args.Term); err != nil {
		return err
	}
	send := func(args *raft.InstallSnapshotRequest, data io.Reader) (accepted bool, err error) {
		err = t.Transport.InstallSnapshot(id, target, args, resp, data)
		return resp.Success, err
	}
	if snapshot, is := data.(*files.SnapshotReader); is {
		return t.sendSnapshot(nodeOf(id), *args, snapshot, send)
	}
	_, err := send(args, data)
	return err
}

// SetHeartbeatHandler does nothing, which disables Raft's heartbeat fast path. On that path a node
// could accept a heartbeat while becoming a candidate, and wrongly extend the leader's lease.
// Hook.Storing covers the case in which that cannot happen.
func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

// TimeoutNow ends this term's lease and then asks the target to take over leadership.
func (t *transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress,
	args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	// The target may win and accept writes before this call returns, so the lease must end first.
	t.lease.handOver()
	return t.Transport.TimeoutNow(id, target, args, resp)
}

// Close stops this transport and the wrapped one. Raft calls it, or the group does if Raft was
// never started.
func (t *transport) Close() error {
	t.stopOnce.Do(func() { close(t.stop) })
	t.done.Wait()
	if inner, ok := t.Transport.(raft.WithClose); ok {
		return inner.Close()
	}
	return nil
}

// AppendEntriesPipeline opens a pipeline whose replies also extend the lease.
func (t *transport) AppendEntriesPipeline(
	id raft.ServerID, target raft.ServerAddress,
) (raft.AppendPipeline, error) {
	if t.stalled() {
		return nil, errDiskStalled
	}
	inner, err := t.Transport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	counted := countedPipeline{transfers: &t.transfers, id: id}
	if t.hook != nil {
		counted.AppendPipeline = &gated{AppendPipeline: inner, t: t, id: id}
	} else {
		counted.AppendPipeline = newPipeline(inner, t, id)
	}
	return counted, nil
}

// onAnswer records a pipelined request's reply for the lease.
func (t *transport) onAnswer(from raft.ServerID, f raft.AppendFuture) {
	if f.Error() != nil || !f.Response().Success { // after a failure, Raft stops pipelining
		t.lease.missed(from, f.Request().Term, true)
		t.quiescence.end(from)
	}
	if f.Error() == nil {
		t.answered(from, f.Request(), f.Response(), f.Start().UnixMicro())
	}
}

// hurry sets whether a read is waiting for heartbeat replies.
func (t *transport) hurry(on bool) {
	if t.hook != nil {
		t.hook.Hurry(on)
	}
	// Set the flag first, or a follower that was just woken could become quiescent again.
	t.quiescence.hurried.Store(on)
	if on {
		t.quiescence.endAll()
	}
}
