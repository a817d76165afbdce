package dbhistory

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
)

// state is what a node knows about the past of its database. It is saved as JSON, so that the node
// also notices a change while it was stopped. Release 72acebc8 reads Cluster and Mark too.
type state struct {
	Cluster     grid.ID
	Choice      Choice
	Addresses   []string            // the addresses that last led to the chosen server
	Mark        sql.Mark            // the node's last mark
	PeerMarks   map[uint32]sql.Mark // other nodes' marks, received since Mark was written
	Highest     int64               // the highest number that the node has given to a mark
	Commits     []sql.Commit        // Store.RecentCommits at the last save
	Losses      []Loss              // oldest first
	Unannounced bool                // some nodes may not know of the last loss
}

func (s *state) lastLoss() Loss {
	if len(s.Losses) == 0 {
		return Loss{}
	}
	return s.Losses[len(s.Losses)-1]
}

// decodeState reads a saved state. It ignores one that a backup has brought from another cluster.
func decodeState(b []byte, cluster grid.ID) (state, error) {
	var saved struct {
		state
		OnlyLoss struct { // written by release 72acebc8
			Loss
			Repaired bool
		} `json:"Loss"`
	}
	if b != nil {
		if err := json.Unmarshal(b, &saved); err != nil {
			return state{}, fmt.Errorf("read the node's history of the database: %w", err)
		}
	}
	if saved.Cluster != cluster {
		return state{Cluster: cluster}, nil
	}
	if l := saved.OnlyLoss; l.Until != 0 {
		if l.Repaired {
			l.RepairedAt = l.Found
		}
		saved.Losses = []Loss{l.Loss}
	}
	saved.Highest = max(saved.Highest, saved.Mark.Number)
	return saved.state, nil
}

// load reads the saved state, and adds what other nodes have sent since New.
func (k *Keeper) load() error {
	saved, err := decodeState(k.options.Saved, k.options.ClusterID)
	if err != nil {
		return err
	}
	for _, c := range saved.Commits {
		k.options.Store.NoteCommit(c)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.state.Choice.supersedes(saved.Choice) {
		saved.Choice = k.state.Choice
	}
	for _, l := range k.state.Losses {
		saved.Losses = addLoss(saved.Losses, l)
	}
	k.state = saved
	return nil
}

func (k *Keeper) keepSaving(ctx context.Context) {
	for {
		select {
		case <-k.unsaved:
			k.save()
		case <-ctx.Done():
			return
		}
	}
}

func (k *Keeper) save() {
	k.saving.Lock()
	defer k.saving.Unlock()
	k.mu.Lock()
	k.state.Commits = k.options.Store.RecentCommits()
	b, _ := json.Marshal(&k.state) // it holds only numbers and strings
	k.mu.Unlock()
	_ = k.options.Save(b) // the node's log reports a failed disk, and the next save is complete
}
