package raftnet

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// pipelineMax is how many requests may be in flight to one node, including replies that Raft has
// not read. It is small because each request can hold many entries.
const pipelineMax = 4

// pipeline sends log entries without waiting for the replies to earlier requests.
type pipeline struct {
	t    *Transport
	id   raft.ServerID
	node uint32

	room chan struct{} // a token for each request in flight
	// ready holds replies until Raft reads them. It has room for the worst case: pipelineMax unread
	// replies, pipelineMax requests in flight, and one request waiting to be sent.
	ready chan raft.AppendFuture
	stop  chan struct{}
	once  sync.Once
}

// AppendEntriesPipeline opens a pipeline to a node.
func (t *Transport) AppendEntriesPipeline(
	id raft.ServerID, to raft.ServerAddress,
) (raft.AppendPipeline, error) {
	node, err := nodeOf(to)
	if err != nil {
		return nil, err
	}
	return &pipeline{t: t, id: id, node: node, room: make(chan struct{}, pipelineMax),
		ready: make(chan raft.AppendFuture, 2*pipelineMax+1), stop: make(chan struct{})}, nil
}

var errUnread = errors.New("too many unread replies in the pipeline")

// AppendEntries sends entries. If the pipeline is full it waits with a timeout, because Raft cannot
// shut down while it blocks. Only one Raft goroutine calls it.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if len(p.ready) > pipelineMax {
		return nil, errUnread // Raft temporarily falls back to single requests
	}
	if err := p.enter(); err != nil {
		return nil, err
	}
	raise(&p.t.led, args.Term)
	began := time.UnixMicro(p.t.net.options.Clock.Micros())
	f := &future{args: args, resp: resp, began: began, done: make(chan struct{})}
	body := p.t.entries(p.node, args)
	r := request{p.node, body, func(answer []byte, err error) { p.end(f, reply{answer, err}) }}
	if len(args.Entries) == 0 { // a commit index update can wait to be batched
		p.t.net.heartbeats.add(r)
		return f, nil
	}
	p.t.net.heartbeats.flush() // send queued heartbeats first, to preserve the order
	p.t.now(r)
	return f, nil
}

// enter waits until fewer than pipelineMax requests are in flight, and reserves a place for one
// more.
func (p *pipeline) enter() error {
	select {
	case p.room <- struct{}{}:
		return nil
	default:
	}
	// The pipeline may be full of empty requests that are delayed for batching, so send them now. A
	// leadership transfer creates many such requests, and blocks writes until they are answered.
	p.t.net.heartbeats.flush()
	late := clock.NewAlarm(p.t.net.options.Clock, callTimeout)
	defer late.Stop()
	select {
	case p.room <- struct{}{}:
		return nil
	case <-late.C:
		return ErrTimeout
	case <-p.stop:
		return raft.ErrPipelineShutdown
	case <-p.t.stop:
		return raft.ErrTransportShutdown
	}
}

// end passes a reply to Raft on the connection's goroutine. The p.ready channel is large enough
// that this never blocks.
func (p *pipeline) end(f *future, r reply) {
	f.err = p.t.net.read(r, p.node, f.resp)
	close(f.done)
	if p.t.onAnswer != nil {
		p.t.onAnswer(p.id, f)
	}
	select {
	case p.ready <- f:
	case <-p.stop:
		return
	}
	<-p.room
}

// Consumer returns the requests that were answered, in order.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.ready }

// Close ends the pipeline. Answers that come later are dropped.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.stop) })
	return nil
}

// future is one request in a pipeline.
type future struct {
	args  *raft.AppendEntriesRequest
	resp  *raft.AppendEntriesResponse
	began time.Time
	done  chan struct{} // closed once err or resp is set
	err   error
}

func (f *future) Error() error {
	<-f.done
	return f.err
}
func (f *future) Start() time.Time                      { return f.began }
func (f *future) Request() *raft.AppendEntriesRequest   { return f.args }
func (f *future) Response() *raft.AppendEntriesResponse { return f.resp }
