package features_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// replayFiles lists the files and folders that may decide by a released level other than through Turn.FeatureLevel.
var replayFiles = strings.Fields(`
	grid/authoritative/limits.go grid/directory/limits.go grid/script/job/limits.go
	grid/chat/expire.go grid/core/slot/outbox.go grid/core/slot/requests.go grid/leaderboard/cron/cron.go
	grid/wallet/rule.go
	shard/meta/ shard/machine.go shard/digest.go shard/snapshot.go shard/files/damage.go shard/files/sealing.go`)

// TestOldLevelsAreOnlyReplayed checks that no code serves below the last release's level. A node migrates such data
// first, so only the replay of logs and the readers of stored data can meet those levels.
func TestOldLevelsAreOnlyReplayed(t *testing.T) {
	uses := mentioned(t, os.DirFS(root))
	for _, problem := range servingChecks(uses, replayFiles) {
		t.Error(problem)
	}
	for _, listed := range replayFiles {
		decidesThere := func(u use) bool { return u.how == decides && strings.HasPrefix(u.file, listed) }
		if !slices.ContainsFunc(uses, decidesThere) {
			t.Errorf("remove %s from replayFiles: it no longer decides by a feature level", listed)
		}
	}
}

// servingChecks describes each use of a released level outside replay and migrations.
func servingChecks(uses []use, replayFiles []string) (problems []string) {
	for _, u := range uses {
		isListed := slices.ContainsFunc(replayFiles, func(file string) bool { return strings.HasPrefix(u.file, file) })
		serves := u.how == asksCluster || u.how == decides && !isListed
		if serves && u.level < open {
			problems = append(problems, fmt.Sprintf("%s:%d: a node that serves always has level %d, so delete "+
				"this check and its old branch. In Apply, compare Turn.FeatureLevel. If the file replays or migrates "+
				"old data in another way, add it to replayFiles", u.file, u.line, u.level))
		}
	}
	return problems
}

func TestServingChecksAreFound(t *testing.T) {
	for _, c := range []struct {
		code            string
		plain, inReplay bool // whether the code is allowed in an ordinary file, and in a listed one
	}{
		{"_ = t.FeatureLevel >= a.OldLevel", true, true},
		{"_ = Op{Since: 4}", true, true},
		{"s.AtLevel(OPEN)", true, true},
		{"_ = n.level() < OPEN", true, true},
		{"_ = level < 3", false, true},
		{"_ = s.FeatureLevel() >= a.OldLevel", false, true},
		{"_ = topology.Level < 7", false, true},
		{"_ = h.level.Load() < 3", false, true},
		{"_ = node.LevelMax < 6", false, true},
		{"check(a.OldLevel)", false, true},
		{"s.AtLevel(7)", false, false},
		{"s.RequireLevel(a.Feature.Since, x)", false, false},
	} {
		uses := usesIn(t, c.code)
		plain, inReplay := servingChecks(uses, nil), servingChecks(uses, []string{"grid/b/"})
		if (plain == nil) != c.plain || (inReplay == nil) != c.inReplay {
			t.Errorf("%s: %q, and in a listed file %q", c.code, plain, inReplay)
		}
	}
}
