package nakama

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/gomodule"
	"github.com/thronggrid/throng/bench/process"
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
	// Nakama's gRPC ports are 1 below the API's and 3 below the console's.
	port, release, err := process.ReservePorts(0, 1, 2, 5)
	if err != nil {
		return err
	}
	b.r.Defer(release)
	password, _ := url.User.Password() // other users could read it in the arguments
	env := []string{"NAKAMA_TELEMETRY=0", "PGPASSWORD=" + password}
	args := []string{"--database.address", url.User.Username() + "@" + url.Host + url.RequestURI(),
		"--data_dir", modules, "--runtime.path", modules, "--logger.level", "warn",
		"--socket.address", "127.0.0.1", "--socket.port", strconv.Itoa(port + 1),
		"--console.address", "127.0.0.1", "--console.port", strconv.Itoa(port + 5)}
	migrate := exec.CommandContext(ctx, program, append([]string{"migrate", "up"}, args...)...)
	migrate.Env = append(os.Environ(), env...)
	if out, err := migrate.CombinedOutput(); err != nil {
		return fmt.Errorf("%s migrate up: %w: %s", program, err, out)
	}
	p, err := process.Start(process.Command{Name: program, Args: args, Env: env})
	if err != nil {
		return err
	}
	b.r.Defer(p.Kill)
	b.Addr, b.Key = fmt.Sprintf("127.0.0.1:%d", port+1), Defaults().Key
	b.PID, b.DatabasePID = p.PID(), db.PID()
	return p.AwaitReady(ctx, 50*time.Millisecond, func(context.Context) error {
		_, err := process.Listener(b.Addr)
		return err
	})
}
