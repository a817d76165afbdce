package client

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/netio/wire"
)

// Attempts race only until a node answers a ping. The winner alone gets the credential, so a race
// has no effect on the server; see "Choosing a node" in docs/protocol.md.

const (
	// dialStagger is how long an attempt may be silent before the next one starts beside it.
	dialStagger = time.Second
	// singleAttemptsMax limits the attempts at a single address, which may be a load balancer.
	singleAttemptsMax = 3
)

// stagger returns the time between two attempts. In a match, other players are waiting.
func (c *Client) stagger() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.matches > 0 {
		return dialStagger / 2
	}
	return dialStagger
}

// round dials until every address has failed once.
type round struct {
	nodes   *addresses
	options *Options
	stagger time.Duration

	failed []string // addresses
	said   []string // their errors
	last   error
}

// dial connects to the first node that accepts the client. A permanent error is returned
// immediately. If all nodes fail, dial returns the last error with a message that lists every
// failure.
func (a *addresses) dial(
	ctx context.Context, o *Options, resume *wire.ResumeToken, stagger time.Duration,
) (*link, error) {
	r := round{nodes: a, options: o, stagger: stagger}
	for {
		l, err := r.next(ctx)
		if err != nil {
			return nil, err
		}
		if o.Credential.provider == account.Email {
			l.conn.Close() // a slow login could outlast the server's wait for hello
			withToken := *o
			if withToken.Credential, err = logIn(ctx, l.addr, o); err == nil {
				o = &withToken
				a.first = l.addr
				continue
			}
		} else if err = l.greet(ctx, o, resume); err == nil {
			return l, nil
		}
		if isFinal(err) || ctx.Err() != nil {
			return nil, err
		}
		if resume != nil && errors.As(err, new(unanswered)) {
			a.addLateHello(resume)
		}
		r.fail(l.addr, err)
	}
}

// isFinal reports whether every other node would give the same error.
func isFinal(err error) bool {
	return errors.As(err, new(refusal)) || errors.Is(err, maintenance.ErrClosed)
}

// next returns a link to a node that answers, and has not failed in this round.
func (r *round) next(ctx context.Context) (*link, error) {
	for {
		queue := slices.DeleteFunc(slices.Clone(r.nodes.all), func(addr string) bool {
			return slices.Contains(r.failed, addr)
		})
		switch {
		case len(queue) == 0:
			return nil, r.failure()
		case r.nodes.single():
			queue = slices.Repeat(queue, singleAttemptsMax)
		case r.nodes.first != "":
			queue = []string{r.nodes.first}
		}
		r.nodes.first = ""
		if l, err := r.race(ctx, queue); l != nil || err != nil {
			return l, err
		}
	}
}

// attempt is the outcome of dialling one address.
type attempt struct {
	addr string
	link *link
	err  error
}

// race dials the addresses in order, and returns the first link that opens. It returns nil and no
// error if all of them have failed.
func (r *round) race(ctx context.Context, queue []string) (*link, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // closes the losers
	ended := make(chan attempt)
	due := time.NewTimer(r.stagger)
	defer due.Stop()
	started, pending := 0, 0
	startNext := func() {
		if started < len(queue) {
			go try(ctx, queue[started], r.options, ended)
			started++
			pending++
			due.Reset(r.stagger)
		}
	}
	for startNext(); pending > 0; {
		select {
		case <-ctx.Done():
			return nil, retryable(fault.New(fault.Unavailable, "connect: %v", ctx.Err()))
		case <-due.C:
			startNext()
		case a := <-ended:
			pending--
			if a.err == nil {
				for _, overtaken := range queue[:slices.Index(queue, a.addr)] {
					r.nodes.putLast(overtaken)
				}
				return a.link, nil
			}
			if isFinal(a.err) {
				return nil, a.err
			}
			if !r.nodes.single() {
				r.fail(a.addr, a.err)
				startNext()
			} else if pending == 0 {
				r.fail(a.addr, a.err)
			}
		}
	}
	return nil, nil
}

// try opens a link, and closes it if the race is over by then.
func try(ctx context.Context, addr string, o *Options, ended chan<- attempt) {
	l, err := open(ctx, addr, o)
	select {
	case ended <- attempt{addr, l, err}:
	case <-ctx.Done():
		if l != nil {
			l.conn.Close()
		}
	}
}

func (r *round) fail(addr string, err error) {
	r.nodes.putLast(addr)
	r.failed = append(r.failed, addr)
	r.said = append(r.said, addr+": "+fault.Of(err).Message)
	r.last = err
}

func (r *round) failure() error {
	if r.nodes.single() {
		return r.last
	}
	last := *fault.Of(r.last)
	last.Message = "could not connect to any node: " + strings.Join(r.said, "; ")
	return &last
}
