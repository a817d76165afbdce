package crash

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/power"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

const (
	// DiskBytes is the size of the disk that is filled.
	DiskBytes = 512 << 20
	// holdFor is how long the disk stays full. Writes must resume within recoverMax afterwards.
	holdFor    = 2 * time.Second
	recoverMax = 20 * time.Second
	// startedMax limits the wait for replies from a server that started on a full disk.
	startedMax = 20 * time.Second
	// fullBytesMax is the most free space that still counts as a full disk.
	fullBytesMax = 64 << 10
)

// fullDisk fills and frees the server's disk, and records how the server behaves meanwhile.
type fullDisk struct {
	*runner.Runner
	disk  *power.Disk
	probe *prober

	died      []string // unexpected server exits
	refused   []int64  // rejected writes per cycle
	reads     []int64  // reads served on a full disk, per cycle
	fewest    []uint64 // minimum free bytes per cycle
	recovered []float64
	starts    int // times the server started on a full disk
	late      int // cycles in which writes did not resume
}

// started checks that a server that started on a full disk serves reads and rejects writes. It then
// frees the disk space.
func (h *fullDisk) started(ctx context.Context) error {
	refused, reads := h.probe.refused.Load(), h.probe.reads.Load()
	stop := h.probe.start(ctx)
	process.Await(ctx, startedMax, func() bool {
		return h.probe.refused.Load() > refused && h.probe.reads.Load() > reads
	})
	stop()
	refused, reads = h.probe.refused.Load()-refused, h.probe.reads.Load()-reads
	h.refused, h.reads = append(h.refused, refused), append(h.reads, reads)
	h.starts++
	h.Logf("started on the full disk: %d writes refused, %d reads served",
		refused, reads)
	return h.disk.Free()
}

func (h *fullDisk) fillDisk(ctx context.Context, p power.Pace) error {
	stop := h.probe.start(ctx)
	defer stop()
	f, err := power.NewFiller(h.disk.Mount())
	if err != nil {
		return err
	}
	refused, timedOut := h.probe.refused.Load(), h.probe.timedOut.Load()
	err = f.Fill(ctx, p)
	reads := h.probe.reads.Load()
	if err == nil {
		err = f.Hold(ctx, holdFor)
	}
	reads = h.probe.reads.Load() - reads
	if err = cmp.Or(err, f.Release()); err != nil {
		return err
	}
	took, ok := h.recover(ctx)
	if !ok {
		h.late++
	}
	refused = h.probe.refused.Load() - refused
	h.refused, h.reads = append(h.refused, refused), append(h.reads, reads)
	h.fewest = append(h.fewest, f.Fewest)
	h.recovered = append(h.recovered, took.Seconds())
	h.Logf("disk filled %s (%d KiB free): %d writes rejected, %d timed out, %d reads served; "+
		"writes resumed %.2f s after space was freed",
		p, f.Fewest>>10, refused, h.probe.timedOut.Load()-timedOut, reads, took.Seconds())
	return ctx.Err()
}

// recover waits until a newly sent write is acknowledged.
func (h *fullDisk) recover(ctx context.Context) (took time.Duration, ok bool) {
	begin, from, child := time.Now(), h.probe.sent.Load(), h.Server.Process()
	ok = process.Poll(ctx, recoverMax, 5*time.Millisecond,
		func() bool { return child.Exited() || h.probe.acked.Load() > from })
	if child.Exited() {
		h.died, ok = append(h.died, child.Ended().Error()), false
	}
	return time.Since(begin), ok
}

func (h *fullDisk) metrics(r *report.Report) {
	n, unexpected := len(h.refused), h.probe.mu.unexpected
	r.Metric("times the disk was filled", float64(len(h.fewest)), "")
	r.Metric("starts on a full disk", float64(h.starts), "")
	r.Metric("size of the disk", DiskBytes, "B")
	if n == 0 {
		return
	}
	r.Metric("fewest writes refused while it was full", float64(slices.Min(h.refused)), "")
	r.Metric("fewest reads served while it was full", float64(slices.Min(h.reads)), "")
	r.Metric("slowest return of writes", slices.Max(h.recovered), "s")
	r.Check("the disk was full to the last block", slices.Max(h.fewest) <= fullBytesMax,
		"free space fell to %d bytes or less", slices.Max(h.fewest))
	r.Check("writes were refused with RESOURCE_EXHAUSTED, naming disk_free_min",
		slices.Min(h.refused) > 0, "at least %d each time", slices.Min(h.refused))
	r.Check("reads were served while it was full", slices.Min(h.reads) > 0,
		"at least %d each time", slices.Min(h.reads))
	r.Check("every answer meanwhile was done, refused or in time", len(unexpected) == 0,
		"%d unexpected errors %s", len(unexpected), strings.Join(unexpected, "; "))
	r.Check("the server stayed up", len(h.died) == 0, "%d exits %s", len(h.died),
		strings.Join(h.died, "; "))
	r.Check("writes were taken again without a restart", h.late == 0,
		"%d of %d recoveries exceeded %v", h.late, len(h.fewest), recoverMax)
}
