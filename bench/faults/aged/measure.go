package aged

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/netio/client"
)

const mebibyte = 1 << 20

// measured returns a function that runs a step under load, reports it and verifies the data.
func (b *bench) measured(name string, do func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := b.measure(ctx, name, do)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return b.verify(ctx, name)
	}
}

func (b *bench) measure(ctx context.Context, name string, do func(context.Context) error) error {
	for _, n := range b.Cluster.Nodes {
		if n.Process() == nil { // all nodes are gone before a restore
			continue
		}
		err := n.Process().ResetPeak()
		if err != nil {
			return err
		}
	}
	stop := b.sessions.start(ctx)
	defer stop()
	b.scores.Window()
	began := time.Now()
	err := do(ctx)
	if err != nil {
		return err
	}
	b.reportTime(name, began)
	writes := b.scores.Window()
	memory, err := b.memory()
	if err != nil {
		return err
	}
	b.reportSize(name+", peak memory", memory.Peak)
	b.reportSize(name+", memory while serving", b.serving)
	if writes.Max > 0 { // no scores are written during a restore
		b.Millis(name+", p99 of scores", writes.P99)
	}
	err = b.reportSizes(ctx, name)
	if err != nil {
		return err
	}
	// Even a short step must be followed by a whole session, to show that the cluster serves.
	err = b.await(ctx, b.sessions.play)
	failures := stop()
	b.Metric(name+", failed sessions", float64(len(failures)), "")
	if len(failures) > 0 {
		b.Note("%s: a session failed with: %v", name, failures[0])
	}
	return err
}

// reportTime also logs the time, so that a run that fails later leaves its results.
func (b *bench) reportTime(name string, began time.Time) {
	seconds := time.Since(began).Seconds()
	b.Metric(name+", time", seconds, "s")
	b.Logf("%s, time: %.1f s", name, seconds)
}

func (b *bench) reportSize(name string, bytes int64) {
	b.Metric(name, float64(bytes)/mebibyte, "MiB")
	b.Logf("%s: %d MiB", name, bytes/mebibyte)
}

// memory returns the highest resident memory of a node, and the highest peak.
func (b *bench) memory() (highest process.Memory, err error) {
	for _, n := range b.Cluster.Nodes {
		m, err := n.Process().Memory()
		if err != nil {
			return highest, err
		}
		highest.RSS = max(highest.RSS, m.RSS)
		highest.Peak = max(highest.Peak, m.Peak)
	}
	return highest, nil
}

// reportSizes reports the memory in use and the disk of the fullest node, and the database's size.
func (b *bench) reportSizes(ctx context.Context, name string) error {
	var used, disk, database int64
	for _, n := range b.Cluster.Nodes {
		err := b.await(ctx, func(ctx context.Context) error {
			metrics, err := n.Metrics(ctx)
			used = max(used, int64(metrics["throng_memory_used_bytes"]))
			return err
		})
		if err != nil {
			return err
		}
		disk = max(disk, dirBytes(n.Dir()))
	}
	conn, err := pgx.Connect(ctx, b.database.URL())
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	err = conn.QueryRow(ctx, "SELECT pg_database_size(current_database())").Scan(&database)
	if err != nil {
		return fmt.Errorf("read the size of the database: %w", err)
	}
	b.reportSize(name+", memory in use", used)
	b.reportSize(name+", data directory", disk)
	b.reportSize(name+", database", database)
	return nil
}

// dirBytes adds up the files below dir, except the ballast, which holds no data. It skips errors,
// because the node removes files meanwhile.
func dirBytes(dir string) (sum int64) {
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "ballast" {
			return nil
		}
		info, err := entry.Info()
		if err == nil {
			sum += info.Size()
		}
		return nil
	})
	return sum
}

// verify checks the acknowledged writes and the history after a step. It then reads the memory that
// the nodes need for serving.
func (b *bench) verify(ctx context.Context, name string) error {
	backend, err := b.Cluster.Dial(ctx, 0, client.Options{})
	if err != nil {
		return err
	}
	defer backend.Close()
	scores, err := b.scores.Verify(ctx, backend)
	if err != nil {
		return err
	}
	sessions, err := b.sessions.verify(ctx, backend)
	if err != nil {
		return err
	}
	lost := slices.Concat(scores, sessions)
	acked, _ := b.scores.Totals()
	b.Check(name+": every acknowledged write is stored", len(lost) == 0,
		"%d differ, after %d scores and %d sessions%s",
		len(lost), acked, len(b.sessions.acked), report.Examples(lost))
	wrong, err := b.game.Verify(ctx, b.Cluster.Nodes[0].Throng)
	if err != nil {
		return err
	}
	b.Check(name+": the history is unchanged", len(wrong) == 0,
		"%d differ%s", len(wrong), report.Examples(wrong))
	memory, err := b.memory()
	b.serving = memory.RSS
	return err
}
