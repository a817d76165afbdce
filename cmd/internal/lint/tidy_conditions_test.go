package lint_test

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// hardCode matches the packages in which a misread condition loses data or money.
var hardCode = regexp.MustCompile(`^(shard|durable|grid/authoritative|grid/wallet)/`)

// stillMixed lists the files that are exempt. When you change one, name its conditions and remove it here.
var stillMixed = strings.Fields(`
	durable/backup/store/s3.go durable/backup/store/s3_transfer.go durable/checkpoint/scheduler.go
	durable/checkpoint/tree.go durable/gamedb/errors.go durable/gamedb/guard.go durable/pgserver/settings.go
	durable/record/scan.go durable/spool/deliver.go durable/sql/failure.go
	durable/sql/lock.go durable/sql/migrate.go durable/sql/preflight.go durable/sql/preload.go
	durable/sql/read_batch.go durable/sql/run.go durable/sql/scan.go durable/sql/tx.go durable/wal/commit.go
	grid/wallet/amounts.go grid/wallet/import.go shard/assembly/exited.go shard/cluster/clocks.go
	shard/cluster/fitness.go shard/cluster/recovery_plan.go shard/cluster/secrets.go shard/cluster/slow_disk.go
	shard/cluster/transfers.go shard/host/batcher.go shard/host/dropped.go
	shard/host/evictor.go shard/host/health.go shard/host/queue.go shard/host/tail.go shard/internal/fitness/view.go
	shard/internal/raftnet/failover.go shard/memory/cgroup.go shard/meta/apply.go shard/meta/check.go
	shard/meta/reshard.go shard/peer/mesh/ask.go
	shard/peer/mesh/redial.go shard/peer/peertest/peertest.go shard/restore.go shard/router/leaders.go
	shard/router/retry.go shard/router/router.go
`)

// checkConditions rejects conditions that rely on && binding more tightly than ||.
func checkConditions(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		if !hardCode.MatchString(s.path) || s.isTest() || ast.IsGenerated(s.ast) {
			continue
		}
		mixed := mixedConditions(s.ast)
		if slices.Contains(stillMixed, s.path) {
			if len(mixed) == 0 {
				out = append(out, finding{s.path, "no condition is mixed: remove the file from stillMixed"})
			}
			continue
		}
		for _, condition := range mixed {
			out = append(out, finding{t.at(condition),
				"the condition mixes && with ||: name its parts, or return early for each"})
		}
	}
	return out
}

func mixedConditions(f *ast.File) []ast.Node {
	var mixed []ast.Node
	for n := range ast.Preorder(f) {
		or, ok := n.(*ast.BinaryExpr)
		if !ok || or.Op != token.LOR {
			continue
		}
		if isAnd(or.X) || isAnd(or.Y) {
			mixed = append(mixed, or)
		}
	}
	return mixed
}

func isAnd(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}
