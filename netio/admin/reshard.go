package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Controller carries out operators' changes to shards and nodes. Errors are sent to the client.
type Controller interface {
	// Plan previews a resharding request without applying it.
	Plan(context.Context, *ReshardRequest) (*Plan, error)
	// Reshard starts resharding. The version argument comes from the previewed Plan, and Reshard
	// fails if the slot table has changed since.
	Reshard(_ context.Context, _ *ReshardRequest, version uint64) error
	// Moves returns the progress of slot migration.
	Moves(context.Context) Moves
	// SetPace pauses, resumes or throttles slot migration. A nil argument leaves that setting
	// unchanged.
	SetPace(_ context.Context, paused *bool, rate *uint64) error
	// Cancel cancels all pending slot migrations.
	Cancel(context.Context) error
	// Drain moves all replicas off a node. If undo is set, it instead lets the node host replicas
	// again.
	Drain(_ context.Context, node uint32, undo bool) error
	// Transfer makes node the shard's leader.
	Transfer(_ context.Context, shard int, node uint32) error
}

// ReshardRequest is a resharding request. Exactly one of Add, Remove, Slots and Balance is set.
type ReshardRequest struct {
	Add     int   // number of shards to add
	Remove  []int // shards to remove
	Slots   []grid.Slot
	To      int // destination shard for Slots
	Balance bool
}

// Plan is the preview of a resharding request. Its JSON names are stable.
type Plan struct {
	Version uint64         `json:"version"` // slot table version used for the plan
	Moves   int            `json:"moves"`   // number of slots to move
	Bytes   uint64         `json:"bytes"`   // their estimated size, in memory and on disk
	Shards  []PlannedShard `json:"shards"`
}

// PlannedShard describes a shard before and after resharding.
type PlannedShard struct {
	Shard int    `json:"shard"`
	Slots int    `json:"slots"`
	Bytes uint64 `json:"bytes"`
	// After and BytesAfter are the slot count and estimated size after resharding.
	After      int    `json:"slots_after"`
	BytesAfter uint64 `json:"bytes_after"`
	New        bool   `json:"new"`
	Ends       bool   `json:"removed"`
}

// Moves is the progress of slot migration. Its JSON names are stable.
type Moves struct {
	Version uint64 `json:"version"` // slot table version
	Planned int    `json:"planned"` // total slots to move
	Left    int    `json:"left"`    // slots not yet moved
	Paused  bool   `json:"paused"`
	Rate    uint64 `json:"rate"` // bytes per second per node; 0 if the nodes pace themselves
	// ID identifies the latest reshard, and Goal the placement of slots that it leads to. If Goal
	// changes and ID does not, the reshard was cancelled.
	ID   string `json:"id,omitempty"`
	Goal string `json:"goal,omitempty"`
	// Steps counts slots by migration phase (sending, frozen, coming, installed) for the shards
	// that this node leads.
	Steps map[string]int `json:"steps"`
	// Next is one of the slot migrations that are still pending.
	Next *NextMove `json:"next,omitempty"`
	// BytesLeft is the size of the data that is still to be copied. It is absent if the leader of a
	// source shard does not answer.
	BytesLeft *uint64 `json:"bytes_left,omitempty"`
	// SecondsLeft estimates the remaining time from the recent speed, if that is known.
	SecondsLeft *float64 `json:"seconds_left,omitempty"`
	// Failing has one entry for each node on which moves keep failing.
	Failing []FailingMove `json:"failing,omitempty"`
}

// FailingMove is a slot migration that keeps failing.
type FailingMove struct {
	Slot     int    `json:"slot"`
	Attempts int    `json:"attempts"`
	Cause    string `json:"cause"`  // why the last attempt failed
	Do       string `json:"do"`     // the remedy
	Others   int    `json:"others"` // further slots that keep failing on the same node
}

// String describes the failure, in words that continue "node 2 …".
func (f FailingMove) String() string {
	slots := fmt.Sprint("slot ", f.Slot)
	if f.Others > 0 {
		slots += " and " + plural(f.Others, "other slot")
	}
	return fmt.Sprintf("cannot move %s after %s: %s", slots, plural(f.Attempts, "attempt"), f.Cause)
}

// NextMove is a pending slot migration.
type NextMove struct {
	Slot int `json:"slot"`
	From int `json:"from"` // source shard
	To   int `json:"to"`
}

// resharding returns migration progress for a GET request. A POST previews the change given by
// ?add=, ?remove=, ?slots=&to= or ?balance=1. To apply the change, the POST must also pass the
// preview's version as ?version=.
func (s *Server) resharding(r *http.Request) (any, error) {
	o := s.options.Node.Controller
	if o == nil {
		return nil, errNoCluster
	}
	if r.Method != http.MethodPost {
		return o.Moves(r.Context()), nil
	}
	q := r.URL.Query()
	wish, err := readWish(q)
	if err != nil {
		return nil, err
	}
	if !q.Has("version") {
		return o.Plan(r.Context(), wish)
	}
	version, err := strconv.ParseUint(q.Get("version"), 10, 64)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "?version= must be the version of a plan")
	}
	err = o.Reshard(r.Context(), wish, version)
	return s.finishAction("resharding was started over HTTP", err, "wish", q.Encode())
}

func readWish(q url.Values) (*ReshardRequest, error) {
	out, kinds := &ReshardRequest{}, 0
	var err error
	if q.Has("add") {
		kinds++
		out.Add, err = strconv.Atoi(q.Get("add"))
	}
	if q.Has("remove") {
		kinds++
		for text := range strings.SplitSeq(q.Get("remove"), ",") {
			n, failed := strconv.ParseUint(text, 10, 31)
			out.Remove = append(out.Remove, int(n))
			err = cmp.Or(err, failed)
		}
	}
	if q.Has("slots") {
		kinds++
		first, last, is := strings.Cut(q.Get("slots"), "-")
		if !is {
			last = first
		}
		a, errA := strconv.Atoi(first)
		b, errB := strconv.Atoi(last)
		to, errTo := strconv.Atoi(q.Get("to"))
		if errors.Join(errA, errB, errTo) != nil || a < 0 || b < a || b >= grid.Slots || to < 0 {
			return nil, fault.New(fault.InvalidArgument,
				"want ?slots=FIRST-LAST, from 0 to %d, and ?to= a shard", grid.Slots-1)
		}
		for n := a; n <= b; n++ {
			out.Slots = append(out.Slots, grid.Slot(n))
		}
		out.To = to
	}
	if q.Has("balance") {
		kinds++
		out.Balance = true
	}
	if err != nil || kinds != 1 || q.Has("add") && out.Add < 1 {
		return nil, fault.New(fault.InvalidArgument,
			"want exactly one of ?add=COUNT, ?remove=SHARDS, ?slots=&to= or ?balance=1")
	}
	return out, nil
}

// moves pauses, resumes or cancels slot migration, as the query parameter "do" requests. The
// parameter "rate" sets the speed in bytes per second.
func (s *Server) moves(r *http.Request) (any, error) {
	o, q := s.options.Node.Controller, r.URL.Query()
	if o == nil {
		return nil, errNoCluster
	}
	var rate *uint64
	if q.Has("rate") {
		n, err := strconv.ParseUint(q.Get("rate"), 10, 64)
		if err != nil {
			return nil, fault.New(fault.InvalidArgument,
				"?rate= must be a number of bytes per second")
		}
		rate = &n
	}
	var err error
	switch do := q.Get("do"); do {
	case "pause", "resume":
		err = o.SetPace(r.Context(), new(do == "pause"), rate)
	case "":
		err = o.SetPace(r.Context(), nil, rate)
	case "cancel":
		err = o.Cancel(r.Context())
	default:
		err = fault.New(fault.InvalidArgument, "?do= must be pause, resume or cancel")
	}
	return s.finishAction("slot migration settings were changed over HTTP", err,
		"order", q.Encode())
}

// drain moves all replicas off the node given in the query string. With ?undo=1, it instead lets
// the node host replicas again.
func (s *Server) drain(r *http.Request) (any, error) {
	o, q := s.options.Node.Controller, r.URL.Query()
	node, err := strconv.ParseUint(q.Get("node"), 10, 16)
	switch {
	case o == nil:
		err = errNoCluster
	case err != nil:
		err = fault.New(fault.InvalidArgument, "?node= must be a node number")
	default:
		err = o.Drain(r.Context(), uint32(node), q.Has("undo"))
	}
	return s.finishAction("a node's drain state was changed over HTTP", err, "order", q.Encode())
}

// transfer makes a node the leader of a shard. The query parameters "node" and "shard" identify
// them.
func (s *Server) transfer(r *http.Request) (any, error) {
	o, q := s.options.Node.Controller, r.URL.Query()
	number, errShard := strconv.Atoi(q.Get("shard"))
	node, err := strconv.ParseUint(q.Get("node"), 10, 16)
	switch {
	case o == nil:
		err = errNoCluster
	case err != nil || errShard != nil || number < 0:
		err = fault.New(fault.InvalidArgument, "?shard= and ?node= must be numbers")
	default:
		err = o.Transfer(r.Context(), number, uint32(node))
	}
	return s.finishAction("shard leadership was transferred over HTTP", err, "order", q.Encode())
}

// finishAction returns the response to an operator's action: err if it is not nil, and otherwise an
// empty object. It logs the action if it succeeded.
func (s *Server) finishAction(what string, err error, args ...any) (any, error) {
	if err != nil {
		return nil, err
	}
	s.options.Logger.Warn(what, args...)
	return struct{}{}, nil
}
