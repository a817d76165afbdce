package node

import (
	"context"
	"database/sql"
	"errors"
	"testing"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/golang"
)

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
			o.Go = golang.New(func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule,
				runtime.Initializer) error {
				return nil
			})
			defer o.Go.Close()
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
