package imports

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// result holds the parts of the importer's JSON report that the benchmark checks.
type result struct {
	Rows, Written, Deleted int64
	Resumed, Verified      bool
	Seconds                float64
}

// progress reads the importer's progress lines, and notices when it has written half of the items.
type progress struct {
	text    []byte
	halfway atomic.Bool
}

func (p *progress) Write(b []byte) (int, error) {
	lines := bytes.Split(append(p.text, b...), []byte("\n"))
	p.text = lines[len(lines)-1]
	for _, line := range lines[:len(lines)-1] {
		var done, total int64
		_, err := fmt.Sscanf(string(line), "write: %d of %d", &done, &total)
		if err == nil && done >= total/2 {
			p.halfway.Store(true)
		}
	}
	return len(b), nil
}

func (b *bench) runImport(ctx context.Context, victim string) (result, error) {
	return b.run(ctx, []string{"import", "nakama", "--from", b.from}, victim)
}

// run runs the importer or the exporter, and kills the victim halfway through the writes. A killed
// server is restarted. If the command is killed, the result is empty.
func (b *bench) run(ctx context.Context, command []string, victim string) (result, error) {
	var report bytes.Buffer
	var p progress
	flags, release := b.Server.AdminFlags(), func() {}
	if victim != "none" && victim != "exporter" {
		addr := &flags[slices.Index(flags, "--http-addr")+1]
		g, err := b.openGate(*addr)
		if err != nil {
			return result{}, err
		}
		*addr, release = g.addr, func() { close(g.killed) }
	}
	args := slices.Concat(command, []string{"-o", "json", "--temp-dir", b.Config.Dir}, flags)
	cmd := exec.Command(b.Config.Program, args...)
	cmd.Stdout, cmd.Stderr = &report, io.MultiWriter(&p, b.Config.Progress)
	child, err := process.Launch(cmd, nil, nil)
	if err != nil {
		return result{}, err
	}
	defer func() {
		child.Kill()
		b.cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}()
	for ; !child.Exited() && ctx.Err() == nil; process.Pause(ctx, 10*time.Millisecond) {
		if m, err := child.Memory(); err == nil {
			b.peak = max(b.peak, m.Peak)
		}
		if victim == "none" || !p.halfway.Load() {
			continue
		}
		if b.Logf("killing the %s", victim); victim != "server" {
			return result{}, nil
		}
		b.Server.Kill()
		if err := b.Server.Start(ctx); err != nil {
			return result{}, err
		}
		victim = "none"
		release()
	}
	switch {
	case ctx.Err() != nil:
		return result{}, ctx.Err()
	case child.Wait() != nil:
		return result{}, child.Ended()
	case victim == "exporter": // no gate can hold it, because it writes without the server
		b.Logf("the export ended before the kill")
	case victim != "none":
		return result{}, errors.New("the import ended before the kill, because it wrote nothing")
	}
	return process.Decode[result](report.Bytes(), nil)
}
