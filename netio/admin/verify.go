package admin

import (
	"context"
	"net/http"
	"strconv"

	"github.com/thronggrid/throng/grid/fault"
)

// Verified is the result of comparing a shard's replicas slot by slot. Its JSON names are stable.
type Verified struct {
	Shard    int    `json:"shard"`
	Entry    uint64 `json:"entry"` // the log index at which the replicas were compared
	Replicas int    `json:"replicas"`
	// Written counts the slots that were ever written to. Only these are compared.
	Written int `json:"slots_written"`
	// Missing lists the nodes that did not answer in time. Their replicas were not compared.
	Missing []uint32 `json:"missing"`
	// Differ lists the slots on which the replicas disagree.
	Differ []DifferentSlot `json:"differ"`
}

// DifferentSlot is a slot on which a shard's replicas disagree. Digests holds each node's hash of
// the slot, or "" if the node does not have the slot.
type DifferentSlot struct {
	Slot    int               `json:"slot"`
	Digests map[uint32]string `json:"digests"`
}

// Verify compares a shard's replicas, using the state hashes that they last computed.
type Verify func(_ context.Context, shard int) (*Verified, error)

func (s *Server) verify(r *http.Request) (any, error) {
	if s.options.Node.Verify == nil {
		return nil, errNoCluster
	}
	shard, err := strconv.ParseUint(r.URL.Query().Get("shard"), 10, 16)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "?shard= must be a shard number")
	}
	return s.options.Node.Verify(r.Context(), int(shard))
}
