package client

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/netio/wire"
)

// addresses lists the nodes of one cluster and tracks which to dial next.
type addresses struct {
	all []string
	at  int // index of the address to try first

	lateHellos int               // timed-out handshakes that a server may still process
	lateToken  *wire.ResumeToken // the resume token sent in the latest unanswered hello
}

// newAddresses parses a comma-separated list of addresses.
func newAddresses(list string) (addresses, error) {
	all := strings.Split(list, ",")
	for i := range all {
		if all[i] = strings.TrimSpace(all[i]); all[i] == "" {
			return addresses{}, fault.New(fault.InvalidArgument,
				"empty address in %q: want host:port, or a comma-separated list", list)
		}
	}
	return addresses{all: all}, nil
}

// check rejects malformed TCP addresses, which would otherwise be retried forever.
func (a *addresses) check() error {
	for _, addr := range a.all {
		if _, port, err := net.SplitHostPort(addr); err == nil {
			if n, _ := net.LookupPort("tcp", port); n != 0 {
				continue
			}
		}
		return fault.New(fault.InvalidArgument, "%q is not the address of a server: want "+
			"host:port, without http:// or a path, such as 127.0.0.1:7400", addr)
	}
	return nil
}

func (a *addresses) single() bool { return len(a.all) == 1 }

// advance makes the next address the first to be tried.
func (a *addresses) advance() { a.at = (a.at + 1) % len(a.all) }

// shuffle randomises the order of the fallback addresses. Otherwise all clients of a failed node
// would move to the same node, and a rolling restart would gather every client on one node.
func (a *addresses) shuffle() {
	a.all[0], a.all[a.at] = a.all[a.at], a.all[0]
	a.at = 0
	others := a.all[1:]
	rand.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
}

// dial connects to the first node that accepts the client. A permanent error is returned
// immediately. If all nodes fail, dial returns the last error with a message that lists every
// failure.
func (a *addresses) dial(
	ctx context.Context, o *Options, resume *wire.ResumeToken,
) (l *link, err error) {
	said := make([]string, 0, len(a.all))
	for range a.all {
		l, err = dial(ctx, a.all[a.at], o, resume)
		if err == nil || errors.As(err, new(refusal)) || errors.Is(err, maintenance.ErrClosed) ||
			ctx.Err() != nil {
			return l, err
		}
		if resume != nil && errors.As(err, new(unanswered)) {
			a.addLateHello(resume)
		}
		said = append(said, a.all[a.at]+": "+fault.Of(err).Message)
		a.advance()
	}
	if a.single() {
		return nil, err
	}
	last := *fault.Of(err)
	last.Message = "could not connect to any node: " + strings.Join(said, "; ")
	return nil, &last
}
