package host

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// answering is a fake pipeline that rejects every request. It buffers 64 requests and 64 replies.
type answering struct {
	todo, done chan raft.AppendFuture
	stop       chan struct{}
}

type refusal struct {
	args *raft.AppendEntriesRequest
	resp *raft.AppendEntriesResponse
}

func (refusal) Error() error                            { return nil }
func (refusal) Start() time.Time                        { return time.Time{} }
func (r refusal) Request() *raft.AppendEntriesRequest   { return r.args }
func (r refusal) Response() *raft.AppendEntriesResponse { return r.resp }

func (a *answering) AppendEntries(
	q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse,
) (raft.AppendFuture, error) {
	select {
	case a.todo <- refusal{q, r}:
		return refusal{q, r}, nil
	case <-a.stop:
		return nil, raft.ErrPipelineShutdown
	}
}
func (a *answering) Consumer() <-chan raft.AppendFuture { return a.done }
func (a *answering) Close() error                       { close(a.stop); return nil }

type answers struct {
	raft.Transport
	p raft.AppendPipeline
}

func (a answers) AppendEntriesPipeline(
	raft.ServerID, raft.ServerAddress,
) (raft.AppendPipeline, error) {
	return a.p, nil
}

// TestAPipelineWhoseReaderIsGoneDoesNotHoldItsSender guards against a deadlock: Raft stops reading responses after the
// first failure, and only the sender closes the pipeline.
func TestAPipelineWhoseReaderIsGoneDoesNotHoldItsSender(t *testing.T) {
	a := &answering{make(chan raft.AppendFuture, 64), make(chan raft.AppendFuture, 64),
		make(chan struct{})}
	go func() {
		for {
			select {
			case f := <-a.todo:
				select {
				case a.done <- f:
				case <-a.stop:
					return
				}
			case <-a.stop:
				return
			}
		}
	}()
	_, inner := raft.NewInmemTransport("a")
	disk := func() bool { return false }
	tr := newTransport(answers{inner, a}, leaseOf(&handClock{now: 1}), disk, 0, logEnd{},
		emptyLog, new(atomic.Bool))
	tr.listen()
	p, err := tr.AppendEntriesPipeline("b", "b")
	if err != nil {
		t.Fatal(err)
	}
	sent := make(chan int, 1)
	go func() {
		for i := range 1000 {
			_, err := p.AppendEntries(&raft.AppendEntriesRequest{Term: 1}, &raft.AppendEntriesResponse{})
			if err != nil {
				sent <- i
				return
			}
		}
		sent <- 1000
	}()
	<-p.Consumer() // like Raft, read only the first rejection
	select {
	case <-sent:
	case <-time.After(10 * time.Second):
		t.Error("the sender is held: it never comes to close the pipeline, and Shutdown waits for it")
	}
	_ = p.Close()
	_ = tr.Close()
}
