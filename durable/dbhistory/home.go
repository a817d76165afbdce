package dbhistory

import (
	"slices"

	"github.com/thronggrid/throng/durable/sql"
)

// home is the part of a node's URL at which the chosen server is expected. It separates a server
// that has taken the chosen one's place from a server that the URL merely lists too.
type home struct {
	hosts     []string // elements of sql.Store.Hosts; empty if none has led to the server
	addresses []string // the hosts' addresses that last led to the server
}

func (k *Keeper) home(choice Choice) home {
	k.mu.Lock()
	defer k.mu.Unlock()
	// The choice may have been made with another URL.
	h := home{hosts: k.hosts, addresses: k.state.Addresses}
	if slices.Contains(k.options.Store.Hosts(), choice.Host) {
		h.hosts = []string{choice.Host}
	}
	return h
}

// isBeside reports whether the URL lists one of a survey's servers beside the chosen one.
// Otherwise the operator has put it in the chosen one's place.
func (h home) isBeside(server sql.Server, all []sql.Server) bool {
	if len(h.hosts) == 0 {
		return false
	}
	if !slices.Contains(h.hosts, server.Host) {
		return true
	}
	// A name with several addresses is a list too. One machine may have several of them.
	isHome := func(address string) bool { return slices.Contains(h.addresses, address) }
	homeIsListed := slices.ContainsFunc(server.HostAddresses, isHome)
	answersAtHome := slices.ContainsFunc(all, func(s sql.Server) bool {
		return s.ID == server.ID && isHome(s.Address)
	})
	return homeIsListed && !answersAtHome
}

// hasServer reports whether one of a survey's servers is in the chosen one's place.
func (h home) hasServer(all []sql.Server) bool {
	return slices.ContainsFunc(all, func(s sql.Server) bool { return !h.isBeside(s, all) })
}
