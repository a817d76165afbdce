package host

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/shard"
)

// Tail describes the end of a replica's log. Recovery uses it to find the most up-to-date replica.
type Tail struct {
	Group int
	// Term and Index identify the last log entry.
	Term, Index uint64
	Current     uint64 // the replica's current Raft term
	At          int64  // proposal time of the last command in µs, or 0 if unknown
	// Voters lists the voters in the replica's latest configuration.
	Voters []uint32
}

// Tails returns the ends of all logs in the data directory, including those for stopped replicas.
// It blocks while a replica is being started or dropped. It is safe for concurrent use.
func (h *Host) Tails() ([]Tail, error) {
	if err := h.begin(); err != nil {
		return nil, err
	}
	defer h.end()
	var all []Tail
	for _, group := range h.db.Groups() {
		t, _, err := h.tail(int(group))
		if err != nil {
			return nil, fmt.Errorf("read the end of the log of %s: %w", groupName(int(group)), err)
		}
		if t.Index > 0 {
			all = append(all, t)
		}
	}
	return all, nil
}

// Holds reports whether the data directory has log entries or a snapshot for a group, even if the
// replica is stopped. It blocks while a replica is being started or dropped. It is safe for
// concurrent use.
func (h *Host) Holds(group int) (bool, error) {
	if err := h.begin(); err != nil {
		return false, err
	}
	defer h.end()
	if !slices.Contains(h.db.Groups(), uint32(group)) {
		return false, nil
	}
	t, _, err := h.tail(group)
	if err != nil {
		return false, fmt.Errorf("look for a replica of %s: %w", groupName(group), err)
	}
	return t.Index > 0, nil
}

// tail scans a group's log backward to fill in a Tail, falling back to the latest snapshot. The
// caller holds the Host.changing semaphore.
func (h *Host) tail(group int) (t Tail, log *wal.Log, err error) {
	t.Group = group
	if log, err = h.db.Log(uint32(group)); err != nil {
		return t, nil, err
	}
	t.Current, err = log.GetUint64(keyTerm)
	if err != nil && !errors.Is(err, wal.ErrNotFound) {
		return t, nil, err
	}
	snap, err := h.newestSnapshot(group)
	if err != nil {
		return t, nil, err
	}
	last, err := log.LastIndex()
	if err != nil {
		return t, nil, err
	}
	t.Index, t.Term = max(last, snap.Index), snap.Term
	if g := h.Group(group); g != nil {
		t.Voters = votersOf(g.raft.Load().GetConfiguration().Configuration())
	}
	for i := t.Index; i > 0 && (t.At == 0 || t.Voters == nil && i > snap.Index); i-- {
		var l raft.Log
		err := log.GetLog(i, &l)
		if errors.Is(err, raft.ErrLogNotFound) {
			break
		}
		if err != nil {
			return t, nil, err
		}
		t.note(&l)
	}
	if t.Voters == nil {
		t.Voters = votersOf(snap.Configuration)
	}
	return t, log, nil
}

// newestSnapshot returns the newest snapshot's metadata; empty if there is none.
func (h *Host) newestSnapshot(group int) (*raft.SnapshotMeta, error) {
	var store raft.SnapshotStore
	var err error
	if g := h.Group(group); g != nil {
		store = g.snapshots
	} else if store, err = h.openSnapshots(group); IsSnapshotDamage(err) {
		return snapshot.Named(h.options.FS, h.options.Dir, uint32(group))
	} else if err != nil {
		return nil, err
	}
	all, err := store.List()
	if err != nil || len(all) == 0 {
		return &raft.SnapshotMeta{}, err
	}
	return all[0], nil
}

// note fills in t's unset fields from a log entry. Entries must be passed newest first.
func (t *Tail) note(l *raft.Log) {
	if l.Index == t.Index {
		t.Term = l.Term
	}
	switch l.Type {
	case raft.LogConfiguration:
		if t.Voters == nil {
			t.Voters = votersOf(raft.DecodeConfiguration(l.Data))
		}
	case raft.LogCommand:
		var e shard.Entry
		if t.At == 0 && e.Decode(l.Data) == nil {
			t.At = e.At
		}
	}
}

func votersOf(c raft.Configuration) (all []uint32) {
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter {
			all = append(all, nodeOf(s.ID))
		}
	}
	return all
}

// ForceSoleVoter revives a Raft group that has permanently lost its majority. It appends a
// configuration in which this node is the only voter. The replica must be stopped. When it starts,
// it elects itself and commits its whole log.
//
// The from argument names the group and the entry at which the local log should end. If from.Index
// is 0, no replica survived and the group restarts empty. If the log ends at any other entry, as it
// does after a successful call, ForceSoleVoter does nothing.
//
// The new entry gets the given term, which must be higher than any term that a replica has seen.
// Otherwise another replica could hold a different entry with the same index and term, and Raft
// would assume that the two are equal.
func (h *Host) ForceSoleVoter(from *Tail, term uint64) error {
	if err := h.begin(); err != nil {
		return err
	}
	defer h.end()
	if err := h.reform(from, term); err != nil {
		return fmt.Errorf("make this node the only voter of %s: %w", groupName(from.Group), err)
	}
	return nil
}

func (h *Host) reform(from *Tail, term uint64) error {
	t, log, err := h.tail(from.Group)
	if err != nil || t.Index != from.Index || t.Term != from.Term {
		return err
	}
	if err := log.SetUint64(keyTerm, term); err != nil { // store the new term before the entry
		return err
	}
	alone := raft.Configuration{Servers: servers(h.node)}
	return log.StoreLog(&raft.Log{Index: t.Index + 1, Term: term, Type: raft.LogConfiguration,
		Data: raft.EncodeConfiguration(alone)})
}
