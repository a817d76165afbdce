package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

// A node whose directory has gone back in time starts no replica until it knows, for each group, a
// log that has all that it can have acknowledged: the log of a leader, or else the best among all
// voters. It then votes as if it had that log (host.VoteAsIf), and Raft does the rest.
//
// If most voters of a group have gone back, no such log need exist. The cluster continues with the
// best one, and that is a rollback.

const (
	catchUpPause = 500 * time.Millisecond
	// twinAfter is how long other nodes may stay connected to this node's previous process.
	twinAfter = 2 * peer.SilenceMax
)

// catchUp ends with ErrWentBack once the next run may start its replicas.
func (n *Node) catchUp() error {
	n.log.Warn("the data directory is older than this node's last run, as after a disk snapshot " +
		"was put back; the node catches up before it votes")
	if err := n.witnesses.Store(); err != nil {
		return err
	}
	for {
		all, err := n.inventories(context.Background())
		if err != nil {
			return err
		}
		waitsFor, err := n.tryCatchUp(all)
		if waitsFor == nil {
			return cmp.Or(err, ErrWentBack)
		}
		n.ready.need(fmt.Errorf("the data directory has gone back in time, and %w", waitsFor))
		if err := n.pauseUnlessRecovering(catchUpPause); err != nil {
			return err
		}
	}
}

// tryCatchUp does nothing if it returns a reason to wait.
func (n *Node) tryCatchUp(all []inventory) (waitsFor, err error) {
	status := n.witnesses.Status()
	forgotten := max(status.Lost, n.host.Incarnation())
	for _, r := range all {
		forgotten = max(forgotten, r.incarnation)
		hasTwin := slices.Contains(r.reaches, n.self.number)
		switch {
		case r.generation > n.generation:
			return nil, n.reject(errLeftBehind)
		case hasTwin && n.sinceStart() > twinAfter:
			return nil, n.reject(errTwin(n.self.number))
		case hasTwin:
			return errors.New("another process may be running as this node"), nil
		}
	}
	plan, waitsFor := planCatchUp(all)
	if waitsFor != nil {
		return waitsFor, nil
	}
	for _, tail := range plan.tails {
		if err := n.host.VoteAsIf(tail); err != nil {
			return nil, err
		}
	}
	if plan.keptUntil != 0 || status.WasLate {
		to := cmp.Or(plan.keptUntil, oldestCommand(all[0].tails))
		if status.WasLate { // its logs have grown since
			to = min(to, max(status.ResumedAt, 1))
		}
		n.log.Error("the cluster has gone back in time, and may have lost acknowledged writes; "+
			"it continues as after a restore", "intact_until", time.UnixMicro(to).UTC())
		r := host.Rollback{At: n.clock.Micros(), To: to, InPlace: true,
			Holds: n.options.HoldsRestored}
		if err := n.host.RecordRollback(r); err != nil {
			return nil, err
		}
	}
	if err := n.host.SkipIncarnations(forgotten); err != nil {
		return nil, err
	}
	return nil, n.witnesses.Rejoin(forgotten)
}

// catchUpPlan has the log by which to vote in each group.
type catchUpPlan struct {
	tails []host.Tail
	// keptUntil is 0 unless a group may have lost commits. It has those before this time, in µs.
	keptUntil int64
}

// planCatchUp returns an error while a group's log is unknown. This node's inventory comes first.
func planCatchUp(all []inventory) (plan catchUpPlan, waitsFor error) {
	groups := map[int]bool{}
	for _, r := range all {
		for _, tail := range r.tails {
			groups[tail.Group] = true
		}
		for _, group := range r.yourVotes {
			groups[int(group)] = true
		}
	}
	for _, r := range all {
		for _, group := range r.retired {
			delete(groups, int(group))
		}
	}
	var shortened []host.Tail
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		best, hasLost, err := logToVoteBy(all, group)
		if err != nil {
			return plan, fmt.Errorf("%s %w", groupName(group), err)
		}
		plan.tails = append(plan.tails, best)
		if hasLost {
			shortened = append(shortened, best)
		}
	}
	if len(shortened) > 0 {
		plan.keptUntil = oldestCommand(shortened)
	}
	return plan, nil
}

const ifLostForGood = "; if it is lost for good, see 'throng admin recover'"

// logToVoteBy returns a group's most complete log, with the highest term of any replica.
func logToVoteBy(all []inventory, group int) (best host.Tail, hasLost bool, waitsFor error) {
	var holder uint32
	var term uint64
	for _, r := range all {
		tail := r.tailOf(group)
		term = max(term, tail.Current)
		if slices.Contains(r.leads, uint32(group)) {
			return tail, false, nil
		}
		isAsGoodOnVoter := !tail.Before(&best) && slices.Contains(tail.Voters, r.node.Number)
		if best.Before(&tail) || isAsGoodOnVoter {
			best = tail
			holder = r.node.Number
		}
	}
	best.Group = group
	best.Current = term
	if best.Index == 0 {
		return best, false, errors.New("waits for a node that has a replica" + ifLostForGood)
	}
	behind := 0
	for _, voter := range best.Voters {
		i := slices.IndexFunc(all, func(r inventory) bool { return r.node.Number == voter })
		if i < 0 {
			return best, false, fmt.Errorf("waits for node %d%s", voter, ifLostForGood)
		}
		if all[i].isBehind || all[i].wasBehind {
			behind++
		}
	}
	if !slices.Contains(best.Voters, holder) {
		return best, false, fmt.Errorf("has its newest log on node %d, which does not vote: "+
			"run 'throng admin recover' there", holder)
	}
	return best, 2*behind > len(best.Voters), nil
}

// oldestCommand returns a time in µs before which none of the logs can be missing a command.
func oldestCommand(tails []host.Tail) int64 {
	if len(tails) == 0 {
		return 1
	}
	first := slices.MinFunc(tails, func(a, b host.Tail) int { return cmp.Compare(a.At, b.At) })
	return max(first.At, 1)
}

func groupName(group int) string {
	if group == host.MetaGroup {
		return "the meta group"
	}
	return fmt.Sprint("shard ", group)
}
