package host

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// The log keeps its old file format across restarts until the level is raised, so that an upgrade can be rolled back.
func TestTheLogKeepsItsFormatUntilTheLevelRises(t *testing.T) {
	fs := vfs.NewMem()
	formats := func(o *Options) { o.Formats = append(slices.Repeat(disk.Formats{21}, int(shard.Level())), 22) }
	has := func(when, format string) {
		t.Helper()
		names, err := fs.List("data/log")
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(names, func(name string) bool {
			return strings.HasPrefix(name, "marker.format-version.") && strings.HasSuffix(name, format)
		}) {
			t.Errorf("%s: not in format %s: %q", when, format, names)
		}
	}
	for range 2 {
		h := open(t, fs, formats)
		has("at the old level", ".021")
		if err := h.Close(); err != nil {
			t.Fatal(err)
		}
	}
	h := open(t, fs, formats)
	defer h.Close()
	h.SetLevel(shard.Level() + 1)
	has("at the new level", ".022")
}

// A command must never get the rules of a level that is only replayed, even if its leader has yet to see the migration.
func TestCommandsWaitForAServedLevel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := openShards(t, vfs.NewMem(), 1, nil)
		h.SetLevel(shard.ServedLevel - 1)
		before := h.Machine(0).Applied()
		var done atomic.Bool
		h.ProposeTo(0, &slot.Command{Kind: slot.KindDue, Body: slot.AppendDue(nil)}, func(_ []byte, err error) {
			done.Store(err == nil)
		})
		time.Sleep(time.Minute)
		if done.Load() || h.Machine(0).Applied() != before {
			t.Error("a command was applied at an old level")
		}
		h.SetLevel(shard.ServedLevel)
		synctest.Wait()
		if !done.Load() {
			t.Error("the command still waits after the migration")
		}
	})
}
