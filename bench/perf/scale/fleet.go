package scale

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// fleet is the set of load processes on this machine.
type fleet []*loadProcess

type loadProcess struct {
	*process.Process
	orders   *json.Encoder
	statuses *json.Decoder
}

// roomyBytes is the machine's memory per player above which load processes collect garbage rarely.
// Their collections take CPU time from the nodes, and delay replies.
const roomyBytes = 8 << 10

// startLoad starts a load process, which is killed when ctx ends.
func startLoad(ctx context.Context, r *runner.Runner, a assignment) (*loadProcess, error) {
	cmd := exec.CommandContext(ctx, r.Config.Program, "bench", WorkerCommand)
	if os.Getenv("GOGC") == "" && r.Env.MemoryMiB<<20 >= int64(a.Sessions)*roomyBytes {
		cmd.Env = append(os.Environ(), "GOGC=300")
	}
	process.Bind(cmd)
	orders, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	statuses, output, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer output.Close()
	r.Cleanup(statuses.Close)
	cmd.Stdout = output
	child, err := process.Launch(cmd, nil, nil)
	if err != nil {
		return nil, err
	}
	r.Defer(child.Kill)
	p := &loadProcess{child, json.NewEncoder(orders), json.NewDecoder(statuses)}
	return p, p.explain(p.orders.Encode(a))
}

// explain adds the process's last output to an error from its pipes.
func (p *loadProcess) explain(err error) error {
	if err == nil {
		return nil
	}
	p.Kill()
	return fmt.Errorf("load process: %w", errors.Join(err, p.Ended()))
}

// send divides an order among the load processes, and returns the sum of their statuses.
func (f fleet) send(o order) (status, error) {
	total := status{Stats: newStats()}
	for i, p := range f {
		part := o
		part.Sessions = share(o.Sessions, i, len(f))
		if err := p.orders.Encode(part); err != nil {
			return total, p.explain(err)
		}
	}
	for _, p := range f {
		var s status
		if err := p.statuses.Decode(&s); err != nil {
			return total, p.explain(err)
		}
		total.Online += s.Online
		total.Pending += s.Pending
		total.Unverified += s.Unverified
		total.Stats.add(s.Stats)
	}
	return total, nil
}

// share returns the size of part i when n items are dealt out to the given number of parts.
func share(n, i, parts int) int { return (n + parts - 1 - i) / parts }
