package main

import (
	"go/constant"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

// TestGuaranteesMatchConstants fails if a number in guarantees.md differs from its constant.
func TestGuaranteesMatchConstants(t *testing.T) {
	const kib, mib, ms, second, minute = 1 << 10, 1 << 20, time.Millisecond, time.Second, time.Minute
	text, err := os.ReadFile(filepath.Join(generated.Root, "docs/reference/guarantees.md"))
	goroot, failed := exec.Command("go", "env", "GOROOT").Output()
	if err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	page := strings.NewReplacer(",", "", " ten ", " 10 ", " five ", " 5 ", " a minute", " 1 minute").
		Replace(strings.Join(strings.Fields(string(text)), " "))
	l := &loader{root: generated.Root, standard: filepath.Join(strings.TrimSpace(string(goroot)), "src"),
		fset: token.NewFileSet(), done: map[string]*types.Package{}, out: map[string]limit{}}
	for _, c := range []struct {
		name   string
		unit   time.Duration
		phrase string
	}{
		{"netio/client.RetryFor", minute, "retries for up to # minutes"},
		{"grid/core/slot.RowLife", 60e6, "request ids for # minutes"},
		{"grid/core/slot.RowsMax", 1, "If # other clients"},
		{"grid/core/slot.ResultBytesMax", 1, "result above # bytes"},
		{"grid/core/slot.KeptBytesMax", mib, "holds # MiB of results"},
		{"grid/chat.TailBytesMax", mib, "If # MiB of messages"},
		{"grid/chat.TailBytesMax", mib, "up to # MiB per room"},
		{"grid/chat.TailMessages", 1, "newest # messages"},
		{"grid/matchmaker.UnconfirmedMax", minute, "delivered for up to # minutes"},
		{"grid/record/commit.period", 60e6, "first result** for # minutes"},
		{"grid/record/commit.OutcomeBytesMax", kib, "result exceeds # KiB"},
		{"grid/notification.BackendKeptMax", 1, "newest # notifications from the game"},
		{"grid/notification.KeptMax", 1, "newest # from other players and the newest # broadcasts"},
		{"grid/account.ReservedFor", minute, "reserves the name for # minute"},
		{"durable/spool.WaitingBytesMax", mib, "or # MiB wait"},
		{"durable/spool.segmentBytes", mib, "the file up to # MiB"},
		{"durable/spool.DiskLowBytesMax", mib, "limited to # MiB"},
		{"shard/memory.measureEvery", second, "Within # s of exceeding"},
		{"shard/host.diskStallMax", second, "heartbeats after # s"},
		{"shard/host.defaultGrace", second, "`session_grace` (# s"},
		{"grid/core/clock.OffsetMax", ms, "off by over # ms"},
		{"shard/router.defaultTimeout", second, "`UNAVAILABLE` after # seconds"},
	} {
		path, name, _ := strings.Cut(c.name, ".")
		pkg, err := l.Import(module + path)
		if err != nil {
			t.Fatal(err)
		}
		found, is := pkg.Scope().Lookup(name).(*types.Const)
		if !is {
			t.Fatalf("there is no constant %s", c.name)
		}
		value, _ := constant.Float64Val(found.Val())
		want := strings.ReplaceAll(c.phrase, "#", strconv.FormatFloat(value/float64(c.unit), 'f', -1, 64))
		if !strings.Contains(page, want) {
			t.Errorf("guarantees.md does not say %q, as %s requires", want, c.name)
		}
	}
}
