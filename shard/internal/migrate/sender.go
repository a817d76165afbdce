package migrate

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// stepsMax is how many migration commands one sender may have in flight to target shards.
	stepsMax = 4 * batchMax
	// frozenSilence is how long the source shard waits for a reply from the target once the slots
	// are frozen and reject requests. After that, the source gives up and serves the slots again. A
	// target that has lost its majority would never reply.
	frozenSilence = time.Second
)

var errSilent = fault.New(fault.Unavailable, "the target shard is not responding")

// sender sends migration steps to target shards.
type sender struct {
	mover   *Mover
	client  grid.ShardClient
	answers chan error
	open    int  // number of commands awaiting a result
	urgent  bool // clients are waiting for the slots, so replies have a timeout
}

// sender returns an idle sender. The caller holds mu.
func (m *Mover) sender() *sender {
	if n := len(m.free); n > 0 {
		s := m.free[n-1]
		m.free = m.free[:n-1]
		return s
	}
	s := &sender{mover: m, answers: make(chan error, stepsMax)}
	s.client = m.Open(s.answered)
	return s
}

// write buffers a migration command. If too many are in flight it waits, and may return an earlier
// command's error.
func (s *sender) write(at grid.Slot, kind grid.Kind, b *slot.Move) error {
	return s.writeBody(at, kind, b.Append(nil))
}

// writeBody is like write, for any command.
func (s *sender) writeBody(at grid.Slot, kind grid.Kind, body []byte) error {
	if err := s.wait(stepsMax - 1); err != nil {
		return err
	}
	err := s.client.Write(at, kind, grid.RequestID{}, body, grid.Ref{Kind: kind, Slot: at})
	if err == nil {
		s.open++
	}
	return blame(at, err)
}

// readStale returns an error unless a replica of the slot's owner answers a stale read. The sender
// must be idle.
func (s *sender) readStale(at grid.Slot) error {
	kind, body := slot.Probe()
	_, err := s.client.Read(at, grid.Stale, kind, body, nil)
	if err != grid.ErrRemote {
		return err
	}
	if err := s.client.Ask(at, grid.Stale, kind, body, grid.Ref{Kind: kind, Slot: at}); err != nil {
		return err
	}
	s.open++
	return s.wait(0)
}

// wait blocks until at most the given number of commands are in flight, or one fails.
func (s *sender) wait(left int) error {
	if s.open > left {
		s.client.Flush()
	}
	for s.open > left {
		if err := s.take(); err != nil {
			return err
		}
	}
	return nil
}

// take waits for the result of one migration command.
func (s *sender) take() error {
	var late chan struct{} // nil means no timeout
	if s.urgent {
		late = make(chan struct{})
		defer s.mover.Clock.AfterFunc(frozenSilence, func() { close(late) }).Stop()
	}
	select {
	case err := <-s.answers:
		s.open--
		return err
	case <-late:
		return errSilent
	case <-s.mover.ctx.Done():
		return s.mover.ctx.Err()
	}
}

// end waits for all steps in flight and ignores their errors.
func (s *sender) end() {
	for s.open > 0 && s.mover.ctx.Err() == nil {
		_ = s.wait(0)
	}
}

// answered receives command results from the shard client and queues them in s.answers.
func (s *sender) answered(o *grid.Outcomes) {
	for i, ref := range o.Refs {
		err := o.Err
		if err == nil {
			if status, body := o.Body(i); status != byte(fault.OK) {
				in := pack.NewCursor(body)
				err = fault.Read(&in)
			}
		}
		s.answers <- blame(ref.Slot, err)
	}
	o.Release()
}
