package node

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
)

func emptyGoModule(t *testing.T) *golang.Module {
	m := golang.New(func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.Initializer) error {
		return nil
	})
	t.Cleanup(func() { m.Close() })
	return m
}

func TestARestoreKeepsTheGoModule(t *testing.T) {
	n, err := Start(t.Context(), Options{Config: testConfig(t), Cores: 1, Go: emptyGoModule(t)})
	program.Must(t, err)
	var file bytes.Buffer
	program.Must(t, n.backup(t.Context(), &file, admin.BackupQuery{}), n.Stop(t.Context()))

	c := testConfig(t)
	r, err := backup.NewReader(&file, "the backup")
	program.Must(t, err)
	_, err = host.Restore(r, host.RestoreOptions{FS: vfs.Default, Dir: c.Node.DataDir, Clock: clock.Real(),
		Logger: slog.New(slog.DiscardHandler)})
	program.Must(t, err)
	if _, err := Start(t.Context(), Options{Config: c, Cores: 1}); !errors.Is(err, errGoModuleMissing) {
		t.Fatalf("a program without the module has started on the restored data: %v", err)
	}
	n, err = Start(t.Context(), Options{Config: c, Cores: 1, Go: emptyGoModule(t)})
	program.Must(t, err)
	program.Must(t, n.Stop(t.Context()))
}

func TestARestartKeepsTheGoModule(t *testing.T) {
	c := testConfig(t)
	for i, step := range []struct {
		module, remove bool
		want           error
	}{
		{},
		{module: true},
		{want: errGoModuleMissing},
		{want: errGoModuleMissing},
		{module: true, remove: true, want: errGoModuleRemoved},
		{remove: true},
		{},
	} {
		c.Scripts.RemoveGoModule = step.remove
		o := Options{Config: c, Cores: 1}
		if step.module {
			o.Go = emptyGoModule(t)
		}
		n, err := Start(t.Context(), o)
		if err == nil {
			program.Must(t, n.Stop(t.Context()))
		}
		if !errors.Is(err, step.want) {
			t.Fatalf("start %d: got %v, want %v", i, err, step.want)
		}
	}
}
