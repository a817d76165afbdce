package runner

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// StartNakama migrates a database, and starts a Nakama executable on it with the modules in a
// directory. It returns the address of Nakama's HTTP API. Nakama is killed when the run ends.
func (r *Runner) StartNakama(
	ctx context.Context, program string, database *url.URL, modules string, settings ...string,
) (p *process.Process, addr string, err error) {
	// Nakama's gRPC ports are 1 below the API's and 3 below the console's.
	port, release, err := process.ReservePorts(0, 1, 2, 5)
	if err != nil {
		return nil, "", err
	}
	r.Defer(release)
	password, _ := database.User.Password() // other users could read it in the arguments
	env := []string{"NAKAMA_TELEMETRY=0", "PGPASSWORD=" + password}
	address := database.User.Username() + "@" + database.Host + database.RequestURI()
	args := []string{"--database.address", address,
		"--data_dir", modules, "--runtime.path", modules, "--logger.level", "warn",
		"--socket.address", "127.0.0.1", "--socket.port", strconv.Itoa(port + 1),
		"--console.address", "127.0.0.1", "--console.port", strconv.Itoa(port + 5)}
	migrate := exec.CommandContext(ctx, program, append([]string{"migrate", "up"}, args...)...)
	migrate.Env = append(os.Environ(), env...)
	out, err := migrate.CombinedOutput()
	if err != nil {
		return nil, "", fmt.Errorf("%s migrate up: %w: %s", program, err, out)
	}
	args = append(args, settings...)
	p, err = process.Start(process.Command{Name: program, Args: args, Env: env})
	if err != nil {
		return nil, "", err
	}
	r.Defer(p.Kill)
	addr = fmt.Sprintf("127.0.0.1:%d", port+1)
	return p, addr, p.AwaitReady(ctx, 50*time.Millisecond, func(context.Context) error {
		_, err := process.Listener(addr)
		return err
	})
}
