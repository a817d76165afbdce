package nakama

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/thronggrid/throng/bench/internal/gomodule"
)

// program returns the Nakama executable that the run must start, or "" to use the Nakama at Addr.
// With a delay it never returns "", because a running Nakama would bypass the proxy.
func (o *Options) program() (string, error) {
	path, missing := exec.LookPath(cmp.Or(o.Program, Nakama))
	p, err := findNakama(o.Addr, o.PID)
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID))
	// Any user can listen on a port, so only --pid selects another user's executable.
	own := strings.Contains(string(status), fmt.Sprintf("\nUid:\t%d\t", os.Getuid()))
	switch {
	case o.Program == "" && o.DatabaseDelay == 0 &&
		(missing != nil || p.PID != 0 || o.Addr != Defaults().Addr):
		return "", nil
	case o.Program != "" || missing == nil:
		return path, missing
	case err == nil && (o.PID != 0 || own && strings.Contains(p.Name, Nakama)):
		return fmt.Sprintf("/proc/%d/exe", p.PID), nil
	}
	return "", fmt.Errorf("--database-delay must start its own Nakama, but none is in PATH and "+
		"this user runs none at %s; pass its executable as --nakama", o.Addr)
}

// launch starts Nakama on a new database and free ports, unless the run uses a running one.
func (b *run) launch(ctx context.Context, modules string) error {
	program, err := b.program()
	if err == nil && b.Go && program == "" {
		err = errors.New("--go must start its own Nakama: pass its executable as --nakama")
	} else if err == nil && b.Go {
		err = gomodule.Plugin(ctx, b.r, program, modules)
	}
	if err != nil || program == "" {
		return err
	}
	b.r.Logf("starting %s", program)
	db, url, err := b.startDatabase(ctx, Nakama)
	if err != nil {
		return err
	}
	p, addr, err := b.r.StartNakama(ctx, program, url, modules)
	if err != nil {
		return err
	}
	b.Addr = addr
	b.Key = Defaults().Key
	b.PID = p.PID()
	b.DatabasePID = db.PID()
	return nil
}
