package client

import (
	"math/rand/v2"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// addresses lists the nodes of one cluster.
type addresses struct {
	all   []string // in the order of dialling
	first string   // Options.First, until it has been dialled

	lateHellos int               // timed-out handshakes that a server may still process
	lateToken  *wire.ResumeToken // the resume token sent in the latest unanswered hello
}

// newAddresses parses a comma-separated list of addresses. Every copy of a game has the same list,
// so it is shuffled.
func newAddresses(list, first string) (addresses, error) {
	all := strings.Split(list, ",")
	for i := range all {
		if all[i] = strings.TrimSpace(all[i]); all[i] == "" {
			return addresses{}, fault.New(fault.InvalidArgument,
				"empty address in %q: want host:port, or a comma-separated list", list)
		}
	}
	if first != "" && !slices.Contains(all, first) {
		return addresses{}, fault.New(fault.InvalidArgument,
			"Options.First is %q, which is not one of the addresses %q", first, list)
	}
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return addresses{all: all, first: first}, nil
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

// putLast makes addr the last to be dialled, if it is in the list.
func (a *addresses) putLast(addr string) {
	if i := slices.Index(a.all, addr); i >= 0 {
		a.all = append(slices.Delete(a.all, i, i+1), addr)
	}
}

// hostOf returns the host and port of a node's public URL, as the list would have them.
func hostOf(u *url.URL) string {
	port := u.Port()
	if port == "" && u.Scheme == "wss" {
		port = "443"
	} else if port == "" {
		port = "80"
	}
	return net.JoinHostPort(u.Hostname(), port)
}
