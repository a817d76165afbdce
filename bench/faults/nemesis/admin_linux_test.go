package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Admin commands that add and remove shards and nodes all finish. Afterwards, the replicas of each shard are equal.
func TestOrders(t *testing.T) {
	t.Parallel()
	o := Defaults()
	o.Nodes = replicas + 1
	small.Run(t, func(ctx context.Context, r *runner.Runner) error {
		w, err := open(ctx, r, &o)
		if err == nil {
			giveOrders(t, w)
		}
		r.Check("all orders were carried out", !t.Failed(), "see above")
		return err
	})
}

func giveOrders(t *testing.T, w *world) {
	asked, other := w.Cluster.Nodes[1], w.Cluster.Nodes[2]
	shards := len(look(t, other).Shards)
	want := map[string]string{
		addsShard:    fmt.Sprintf("shards 0 to %d, nodes 1 2 3 4", shards),
		removesShard: fmt.Sprintf("shards 1 to %d, nodes 1 2 3 4", shards),
		drains:       fmt.Sprintf("shards 1 to %d, nodes 1 2 3 4", shards),
		removesNode:  fmt.Sprintf("shards 1 to %d, nodes 1 3 4 5", shards),
	}
	for _, k := range w.adminKinds() {
		if err := k.begin(t.Context(), w, asked); err != nil {
			t.Fatalf("%s: %v", k.name, err)
		}
		if k.name == drains {
			if _, err := awaitEmpty(t.Context(), asked); err != nil {
				t.Error(err)
			}
		}
		if err := k.end(t.Context(), w, asked); err != nil {
			t.Fatalf("%s, at the end: %v", k.name, err)
		}
		waiting, cancel := context.WithTimeout(t.Context(), recoveryTimeout)
		what := w.settle(waiting)
		for now := look(t, asked); now.holds() == 0 && waiting.Err() == nil; now = look(t, asked) {
			process.Pause(waiting, pollEvery)
		}
		if cancel(); what != nil || describe(look(t, other)) != want[k.name] || look(t, asked).holds() == 0 {
			t.Errorf("%s: %s, want %s; %v", k.name, describe(look(t, other)), want[k.name], what)
		}
	}
	if err := retryAdmin(t.Context(), other, "verify"); err != nil {
		t.Error(err)
	}
	refusals(t, asked, shards)
}

// refusals sends admin commands that the cluster must reject, and checks which of the errors mayRefuse accepts as
// transient.
func refusals(t *testing.T, n *process.Node, shards int) {
	t.Helper()
	all := "1"
	for i := 2; i <= shards; i++ {
		all += "," + strconv.Itoa(i)
	}
	if err := order(t.Context(), n, "node", "drain", "1"); err != nil {
		t.Error(err)
	}
	for command, may := range map[string]bool{
		"reshard --yes --remove-shard " + all: true,
		"reshard --yes --remove-shard 0":      false, // shard 0 was already removed
		"node drain 3":                        true,
		"node remove 3":                       true,
		"node drain 2":                        false, // no such node
	} {
		err := order(t.Context(), n, strings.Fields(command)...)
		if !errors.As(err, new(refusal)) || mayRefuse(err) != may {
			t.Errorf("%s: %v, which may be: %v", command, err, !may)
		}
	}
}

func look(t *testing.T, n *process.Node) *status {
	t.Helper()
	s, err := statusOf(t.Context(), n)
	if err != nil {
		t.Fatal(err)
	}
	return &s
}

func describe(s *status) string {
	text := fmt.Sprintf("shards %d to %d, nodes", s.oldest(), s.Shards[len(s.Shards)-1].Shard)
	for _, n := range s.Nodes {
		text += fmt.Sprintf(" %d", n.Node)
	}
	return text
}
