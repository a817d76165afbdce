package client

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/wire"
)

func submit(ctx context.Context, c *Client) error {
	_, err := c.Submit(ctx, leaderboard.SubmitRequest{Board: "b", Score: 1})
	return err
}

func read(ctx context.Context, c *Client) error {
	_, err := c.BoardInfo(ctx, leaderboard.InfoRequest{Board: "b"})
	return err
}

// check expects err to be a *fault.Error with the given code and Unknown flag.
func check(t *testing.T, err error, code fault.Code, unknown bool) {
	t.Helper()
	if e, ok := err.(*fault.Error); !ok || e.Code != code || e.Unknown != unknown {
		t.Errorf("got %#v, want %v, unknown %v", err, code, unknown)
	}
}

// Retryable errors are retried with the same sequence number. Other errors are returned.
func TestErrorsOfTheServer(t *testing.T) {
	var seqs []uint64
	for name, c := range map[string]struct {
		first   fault.Error
		times   int // how often the server sees the request
		code    fault.Code
		unknown bool
	}{
		"final":            {fault.Error{Code: fault.NotFound}, 1, fault.NotFound, false},
		"try again":        {fault.Error{Code: fault.Unavailable, Retry: time.Millisecond}, 2, fault.OK, false},
		"unknown":          {fault.Error{Code: fault.Unavailable, Unknown: true}, 2, fault.OK, false},
		"number forgotten": {fault.Error{Code: fault.Aborted}, 1, fault.Aborted, true},
	} {
		t.Run(name, func(t *testing.T) {
			seqs = nil
			done := make(chan struct{})
			s := &script{}
			s.serve = func(k *scripted, f wire.Frame) {
				seqs = append(seqs, k.seq)
				if len(seqs) == 1 {
					k.fail(f, c.first)
				} else {
					k.submitted(f)
				}
				if len(seqs) == c.times {
					close(done)
				}
			}
			cl := connect(t, startScript(t, s), Custom("player-0001"))
			err := submit(within(t), cl)
			<-done
			if c.code == fault.OK && err != nil {
				t.Error(err)
			} else if c.code != fault.OK {
				check(t, err, c.code, c.unknown)
			}
			for _, seq := range seqs {
				if seq != seqs[0] {
					t.Errorf("numbers %v: want the same each time", seqs)
				}
			}
		})
	}
}

// When a call's context ends, the outcome is unknown only if the call was already sent.
func TestContextEnds(t *testing.T) {
	arrived := make(chan struct{}, 200)
	s := &script{serve: func(*scripted, wire.Frame) { arrived <- struct{}{} }}
	c := connect(t, startScript(t, s), Custom("player-0001"))

	gone, cancel := context.WithCancel(context.Background())
	cancel()
	check(t, submit(gone, c), fault.Cancelled, false)

	// Send the maximum of 64 outstanding writes. They get no reply, so their outcome is unknown.
	ctx, cancel := context.WithCancel(within(t))
	var wg sync.WaitGroup
	for range grid.RequestsMax {
		wg.Go(func() { check(t, submit(ctx, c), fault.Cancelled, true) })
	}
	for range grid.RequestsMax {
		<-arrived
	}
	// The limit on outstanding writes is reached, so the next write is never sent. A read changes nothing. Neither
	// call's error may therefore report an unknown outcome.
	short, stop := context.WithTimeout(ctx, 5*time.Millisecond)
	defer stop()
	check(t, submit(short, c), fault.DeadlineExceeded, false)
	check(t, read(short, c), fault.DeadlineExceeded, false)
	// Rename changes state through other operations, so cancelling it also leaves the outcome unknown.
	untilSent, end := context.WithCancel(ctx)
	go func() { <-arrived; end() }()
	check(t, c.Rename(untilSent, grid.ID{}, "Ann"), fault.Cancelled, true)
	cancel()
	wg.Wait()
	// Abandoned writes count as outstanding until the server replies, so this write is not sent either.
	short, stop = context.WithTimeout(within(t), 5*time.Millisecond)
	defer stop()
	check(t, submit(short, c), fault.DeadlineExceeded, false)
}

// hasSent reports whether the client has exactly the given numbers of answered and outstanding writes.
func (c *Client) hasSent(answered, more uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.mu.writes
	return w.low == answered+1 && w.next == w.low+more
}

// If a batch's context ends, every call still has a result. Replies that arrive later must not modify the batch.
func TestBatchContextEnds(t *testing.T) {
	release := make(chan struct{})
	s := &script{}
	s.serve = func(k *scripted, f wire.Frame) {
		if k.frames == 10 {
			<-release
		}
		k.submitted(f)
	}
	c := connect(t, startScript(t, s), Custom("player-0001"))
	b := c.Batch()
	var results []Result[leaderboard.SubmitReply]
	for range 200 {
		results = append(results, b.Submit(leaderboard.SubmitRequest{Board: "b", Score: 1}))
	}
	ctx, cancel := context.WithCancel(within(t))
	go func() {
		for !c.hasSent(9, grid.RequestsMax) {
			time.Sleep(time.Millisecond)
		}
		cancel()
	}()
	check(t, b.Do(ctx), fault.Cancelled, true)
	known, unknown := 0, 0
	for _, r := range results {
		_, err := r.Get()
		switch {
		case err == nil:
			known++
		case err.(*fault.Error).Unknown:
			unknown++
		}
	}
	if known != 9 || unknown != grid.RequestsMax {
		t.Errorf("%d answered, %d unknown: want 9 and %d", known, unknown, grid.RequestsMax)
	}
	b.Reset()
	close(release)
	for range 100 {
		b.Submit(leaderboard.SubmitRequest{Board: "b", Score: 1})
	}
	if err := b.Do(within(t)); err != nil {
		t.Error(err)
	}
}

// A write's sequence number stays within RequestsMax of the lowest unanswered write's, even when replies are lost.
func TestNumbersStayInTheWindow(t *testing.T) {
	s := &script{}
	s.serve = func(k *scripted, f wire.Frame) {
		if k.seq < k.low || k.seq-k.low >= grid.RequestsMax {
			t.Errorf("number %d with low %d", k.seq, k.low)
		}
		if k.frames == 100 && k.number < 20 {
			k.Close()
		} else if k.seq%7 != 3 || k.number%2 == 0 { // Odd-numbered connections never answer every seventh write.
			k.submitted(f)
		}
	}
	c := connect(t, startScript(t, s), Custom("player-0001"))
	b := c.Batch()
	for range 1000 {
		b.Submit(leaderboard.SubmitRequest{Board: "b", Score: 1})
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := b.Do(within(t)); err != nil {
			t.Error(err)
		}
	})
	done := make(chan struct{})
	go func() { wg.Wait(); close(done) }()
	for { // Keep closing the connections, so that the client resends unanswered writes.
		select {
		case <-done:
			return
		case <-time.After(20 * time.Millisecond):
			s.cut()
		}
	}
}

// Error messages name SDK methods rather than protocol operations.
func TestErrorsNameMethods(t *testing.T) {
	c := connect(t, startNode(t, "127.0.0.1:0").addr, Custom("player-0001"))
	_, said := c.Say(within(t), chat.SendRequest{Key: roomKey("lobby"), Content: "hello"})
	k := c.begin(&chat.Signal.Op, 2)
	q := chat.SignalRequest{Key: roomKey("lobby"), Content: "typing"}
	k.body = q.Append(k.body)
	_, signalled := finish(within(t), c, k, chat.Signal.Decode)
	for method, err := range map[string]error{
		"Client.CreateBoard": submit(within(t), c), "Client.Join": said, "Client.Track": signalled,
	} {
		if err == nil || !strings.Contains(err.Error(), method) {
			t.Errorf("%v: it does not name %s", err, method)
		}
	}
}

// After an attempt with an unknown outcome, an error is definite only if it is the stored result of a request id.
func TestRefusedRetry(t *testing.T) {
	promote := func(ctx context.Context, c *Client) error {
		return exec(ctx, c, &party.Promote, &party.MemberRequest{})
	}
	accept := func(ctx context.Context, c *Client) error { return exec(ctx, c, &party.Accept, &party.MemberRequest{}) }
	leave := func(ctx context.Context, c *Client) error { return exec(ctx, c, &party.Leave, &party.Request{}) }
	for name, c := range map[string]struct {
		call    func(context.Context, *Client) error
		refusal fault.Error
		unknown bool
	}{
		"stored result": {promote, fault.Error{Code: fault.NotFound}, false},
		"permission":    {promote, fault.Error{Code: fault.PermissionDenied}, true},
		"hook":          {promote, *grid.ErrRefused, true},
		"limit":         {promote, fault.Error{Code: fault.ResourceExhausted}, true},
		"unimplemented": {promote, fault.Error{Code: fault.Unimplemented}, true},
		"several steps": {accept, fault.Error{Code: fault.NotFound}, true},
		"no request id": {leave, fault.Error{Code: fault.NotFound}, true},
		"read":          {read, fault.Error{Code: fault.PermissionDenied}, false},
	} {
		t.Run(name, func(t *testing.T) {
			next := fault.Error{Code: fault.Unavailable, Unknown: true, Retry: time.Millisecond}
			s := &script{serve: func(k *scripted, f wire.Frame) {
				k.fail(f, next)
				next = c.refusal
			}}
			cl := connect(t, startScript(t, s), Custom("player-0001"))
			check(t, c.call(within(t), cl), c.refusal.Code, c.unknown)
			check(t, c.call(within(t), cl), c.refusal.Code, false) // refused at the first attempt
		})
	}
}
