package raftnet

import (
	"io"

	"github.com/hashicorp/raft"
)

// pending is a request that Raft has not answered yet.
type pending struct {
	response  chan raft.RPCResponse
	answer    func([]byte) // nil if Storing has answered
	heartbeat uint64       // term of a heartbeat; 0 for other requests
	vote      uint64       // term of a vote request; 0 for other requests
}

// submit passes a peer's request to Raft, unless the Screen filter rejects the request. For a
// snapshot, r supplies the data. Raft's reply goes to answer. If submit returns an error, the
// caller must reply instead. It runs on a connection's goroutine.
func (t *Transport) submit(command any, r io.Reader, answer func([]byte)) error {
	if t.screen != nil {
		if err := t.screen(command); err != nil {
			return err
		}
	}
	term := heartbeatTerm(command)
	t.mu.Lock()
	if term != 0 && term == t.mu.storing {
		t.mu.Unlock()
		t.acceptHeartbeat(term, answer)
		return nil
	}
	defer t.mu.Unlock()
	return t.hand(command, r, answer)
}

// hand passes an accepted request to Raft. The caller holds mu, so that requests are recorded in
// the order in which Raft receives them.
func (t *Transport) hand(command any, r io.Reader, answer func([]byte)) error {
	if t.mu.closed {
		return raft.ErrTransportShutdown
	}
	o := pending{response: make(chan raft.RPCResponse, 1), answer: answer,
		heartbeat: heartbeatTerm(command)}
	select {
	case t.consumer <- raft.RPC{Command: command, Reader: r, RespChan: o.response}:
	default:
		return errBusy
	}
	if r, is := command.(*raft.RequestVoteRequest); is {
		o.vote = r.Term
	}
	t.note(command)
	t.mu.pending = append(t.mu.pending, o)
	if !t.mu.answering {
		t.mu.answering = true
		t.running.Go(t.answerAll)
	}
	return nil
}

// note records the term of a request that was passed to Raft.
func (t *Transport) note(command any) {
	switch r := command.(type) {
	case *raft.AppendEntriesRequest:
		t.mu.leaderTerm = max(t.mu.leaderTerm, r.Term)
	case *raft.InstallSnapshotRequest:
		t.mu.leaderTerm = max(t.mu.leaderTerm, r.Term)
	case *raft.RequestVoteRequest:
		t.mu.askedTerm = max(t.mu.askedTerm, r.Term)
	}
}

// answerAll passes on Raft's answers, in order, until no request is pending.
func (t *Transport) answerAll() {
	for {
		t.mu.Lock()
		if len(t.mu.pending) == 0 {
			t.mu.answering, t.mu.pending = false, nil
			t.mu.Unlock()
			return
		}
		o := t.mu.pending[0]
		t.mu.Unlock()
		r := raft.RPCResponse{Error: raft.ErrTransportShutdown}
		select {
		case r = <-o.response:
		case <-t.stop:
		}
		t.mu.Lock()
		answer := t.mu.pending[0].answer
		t.mu.pending = t.mu.pending[1:]
		if o.vote > 0 {
			v, is := r.Response.(*raft.RequestVoteResponse)
			t.decided(o.vote, is && v.Granted)
		}
		t.mu.Unlock()
		if answer != nil {
			t.respond(r, answer)
		}
	}
}

// respond sends a reply, stamped with the local time.
func (t *Transport) respond(r raft.RPCResponse, answer func([]byte)) {
	if r.Error != nil {
		answer(appendFailure(nil, r.Error))
		return
	}
	answer(appendAnswer(make([]byte, 0, 32), r.Response, t.net.options.Clock.Micros()))
}
