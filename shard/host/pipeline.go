package host

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard/internal/chans"
)

// pipelineDepth is the maximum number of AppendEntries requests that may await a reply.
const pipelineDepth = 256

// pipeline wraps a raft.AppendPipeline to match each reply with its request's send time, using a
// FIFO queue.
//
// After the first failure, pipeline rejects new requests and discards replies. Raft stops reading
// replies at that point, so its sending goroutine could otherwise block forever, and only that
// goroutine closes the pipeline.
type pipeline struct {
	raft.AppendPipeline
	t  *transport
	id raft.ServerID

	sent   chan int64 // send times of the unanswered requests, in µs
	ready  chan raft.AppendFuture
	broken chan struct{} // closed after the first failure
	stop   chan struct{}
	once   sync.Once
	done   sync.WaitGroup
}

func newPipeline(inner raft.AppendPipeline, t *transport, id raft.ServerID) *pipeline {
	p := &pipeline{AppendPipeline: inner, t: t, id: id,
		sent: make(chan int64, pipelineDepth), ready: make(chan raft.AppendFuture, pipelineDepth),
		broken: make(chan struct{}), stop: make(chan struct{})}
	p.done.Go(p.forward)
	return p
}

// AppendEntries sends a request. Called by one goroutine of Raft.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if chans.Closed(p.broken) {
		return nil, raft.ErrPipelineShutdown
	}
	at, err := p.t.sending(args)
	if err != nil {
		return nil, err
	}
	f, err := p.AppendPipeline.AppendEntries(args, resp)
	if err != nil {
		return nil, err
	}
	select {
	case p.sent <- at:
		return f, nil
	case <-p.broken:
	case <-p.stop:
	}
	return nil, raft.ErrPipelineShutdown
}

// Consumer returns the answered requests, in order.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.ready }

// forward passes replies to Raft until one fails. It then drains the rest so that the inner
// pipeline does not block.
func (p *pipeline) forward() {
	for p.pass() {
	}
	close(p.broken)
	for {
		select {
		case <-p.AppendPipeline.Consumer():
		case <-p.stop:
			return
		}
	}
}

// pass forwards one reply. It returns false after a failure or Close.
func (p *pipeline) pass() bool {
	var f raft.AppendFuture
	select {
	case f = <-p.AppendPipeline.Consumer():
	case <-p.stop:
		return false
	}
	success := false
	select {
	case at := <-p.sent:
		if f.Error() == nil {
			p.t.answered(p.id, f.Request(), f.Response(), at)
			success = f.Response().Success
		} else {
			p.t.lease.missed(p.id, f.Request().Term, true) // after a failure, Raft stops pipelining
		}
	case <-p.stop:
		return false
	}
	select {
	case p.ready <- f:
		return success
	case <-p.stop:
		return false
	}
}

// Close ends the pipeline.
func (p *pipeline) Close() error {
	err := p.AppendPipeline.Close()
	p.once.Do(func() { close(p.stop) })
	p.done.Wait()
	return err
}
