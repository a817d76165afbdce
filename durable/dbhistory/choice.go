package dbhistory

import (
	"cmp"

	"github.com/thronggrid/throng/durable/sql"
)

// Choice names the server that the cluster uses. The zero value means that none was chosen yet.
type Choice struct {
	Number uint64 // increases with each change
	Active bool   // every node has stopped using the previous server
	Server string // sql.Server.ID
	Host   string // sql.Server.Host
	Name   string // sql.Server.Name
	Moved  uint64 // the Number at which the cluster last left its home (home.go), or 0
}

// activated returns the choice that follows a pending one.
func (c Choice) activated() Choice {
	c.Number++
	c.Active = true
	return c
}

// supersedes reports whether c is newer. Two choices have the same number only if the cluster could
// not commit them, because its upgrade is not finalised.
func (c Choice) supersedes(old Choice) bool {
	return cmp.Or(cmp.Compare(c.Number, old.Number), cmp.Compare(c.Server, old.Server)) > 0
}

// Report is a node's answer to a node that is looking for a server.
type Report struct {
	Choice  Choice
	Mark    sql.Mark // the node's last mark
	Reaches bool     // the chosen server answers this node
	Favours string   // the ID of the server that this node would move to, or ""
}

// Answer learns another node's choice. When it returns, this node acknowledges no more writes under
// an older choice. It does not block.
func (k *Keeper) Answer(c Choice) Report {
	k.learn(c)
	k.mu.Lock()
	defer k.mu.Unlock()
	return Report{
		Choice:  k.state.Choice,
		Mark:    k.state.Mark,
		Reaches: k.reaches,
		Favours: k.favours,
	}
}

// learn adopts a choice if it is newer than the node's.
func (k *Keeper) learn(c Choice) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !c.supersedes(k.state.Choice) {
		return
	}
	k.reaches = k.reaches && c.Server == k.state.Choice.Server
	k.favours = ""
	k.state.Choice = c
	k.admitted.Store(nil)
	k.hasRival.Store(false)
	k.status = Status{}
	signal(k.wake)
	signal(k.unsaved)
}

func (k *Keeper) choice() Choice {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.state.Choice
}
