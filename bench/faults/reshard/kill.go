package reshard

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// roles names the Raft groups whose leaders are killed during migration. Each group's leader is
// killed at least killsMin times.
var roles = [...]string{
	"the shard that slots leave", "a shard that slots come to", "the meta group",
}

const (
	killsMin = 3
	killsMax = 6 // kills per Raft group, after which the migration finishes undisturbed
	// killRate is the migration rate limit used while leaders are being killed. It is low, so that
	// the migration lasts until the last kill.
	killRate = "256KiB"
	// extraMovesMax limits the migrations of finishKills, which each move extraSlots.
	extraMovesMax = 40
	extraSlots    = "0-1023"
)

type kill struct {
	role  string         // the Raft group that the killed node led
	steps map[string]int // number of slots in each migration step, on that node or the source
}

func (b *bench) kill(ctx context.Context, next *process.Move) error {
	if len(b.kills) >= killsMax*len(roles) {
		return nil
	}
	role := roles[len(b.kills)%len(roles)]
	node, err := b.leader(ctx, role, next)
	if err != nil || node == nil {
		return err
	}
	// The meta group's leader may lead neither shard, so the source's leader shows the progress.
	mover := node
	if role == roles[2] {
		mover, err = b.leader(ctx, roles[0], next)
		if err != nil || mover == nil {
			return err
		}
	}
	own, err := mover.Migration(ctx)
	if err != nil || len(own.Steps) == 0 {
		return nil // the node is not migrating now; retry later
	}
	began := time.Now()
	node.Kill()
	if err := node.Rejoin(ctx); err != nil {
		return err
	}
	b.kills = append(b.kills, kill{role, own.Steps})
	b.Logf("killed node %d, leader of %s (slots: %s); all nodes ready after %.1f s",
		node.Number(), role, stepsText(own.Steps), time.Since(began).Seconds())
	return nil
}

// finishKills moves slots among the added shards until each leader has been killed often enough,
// and then ends the killing. With little data, the planned migrations are over too soon.
func (b *bench) finishKills(ctx context.Context) error {
	if !b.killing {
		return nil
	}
	for i := 0; i < extraMovesMax && len(b.kills) < killsMin*len(roles); i++ {
		to := shards + i%added
		if _, err := b.move(ctx, "--slots", extraSlots, "--to", strconv.Itoa(to)); err != nil {
			return err
		}
	}
	b.killing = false
	return nil
}

func stepsText(steps map[string]int) string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(steps)) {
		all = append(all, fmt.Sprintf("%d %s", steps[name], name))
	}
	return strings.Join(all, ", ")
}

// leader returns the node that leads the move's source shard, its destination shard or the meta
// group, depending on role. It returns nil if there is no such leader now.
func (b *bench) leader(ctx context.Context, role string, x *process.Move) (*process.Node, error) {
	if role == roles[2] {
		return b.Cluster.MetaLeader(ctx)
	}
	leaders, err := b.Cluster.Leaders(ctx)
	if err != nil || x == nil {
		return nil, err
	}
	if role == roles[0] {
		return leaders[x.From], nil
	}
	return leaders[x.To], nil
}

func (b *bench) concludeKills() {
	died, interrupted := map[string]int{}, map[string]int{}
	for _, x := range b.kills {
		died[x.role]++
		for step := range x.steps {
			interrupted[step]++
		}
	}
	least := killsMin
	for _, role := range roles {
		least = min(least, died[role])
		b.Metric("deaths of who led "+role, float64(died[role]), "")
	}
	for _, step := range slices.Sorted(maps.Keys(interrupted)) {
		b.Metric("deaths while slots were "+step, float64(interrupted[step]), "")
	}
	b.Check("each leader died three times, and the slots have come", least >= killsMin,
		"%v", died)
}
