package node

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"path/filepath"
	"sync/atomic"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/linefile"
	"github.com/thronggrid/throng/durable/spool"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/netio/webhook"
)

// receiverName returns the name of one receiver in directories, logs and metrics.
func receiverName(to event.Receivers) string {
	if to == event.Webhook {
		return "webhook"
	}
	return "file"
}

const allReceivers = event.Webhook | event.File

// events is a node's event stream. The zero value is a disabled stream.
type events struct {
	stream    *event.Stream
	receivers event.Receivers // the configured ones
	outlets   []outlet
	relays    atomic.Pointer[relays] // nil until the node serves
	webhook   *webhook.Sender        // nil if events_url is unset
}

// outlet is an event destination. Each has its own buffer, so an unavailable one does not delay the
// others.
type outlet struct {
	receiver event.Receivers
	*spool.Spool
}

// openEvents opens the event stream if it is configured. It must run after the data directory is
// locked and before the shards start.
func (n *Node) openEvents() error {
	c, e := &n.config.Events, &n.events
	open := func(to event.Receivers, deliver func(context.Context, []byte) error) error {
		name := receiverName(to)
		dir := filepath.Join(n.config.Node.DataDir, datadir.Events, name)
		var repaired []byte // reused, because a spool delivers one batch at a time
		send := func(ctx context.Context, lines []byte) error {
			repaired = event.RepairSubjects(repaired[:0], lines)
			return deliver(ctx, repaired)
		}
		s, err := spool.Open(spool.Options{FS: n.files, BytesMax: c.BufferBytes,
			Dir: dir, DeadLetter: n.setAside(dir),
			DiskLow: n.diskTight, Deliver: send,
			Clock: n.clock, Random: mathrand.Int64N, Logger: n.log.With("to", name)})
		if err != nil {
			return fmt.Errorf("open the event buffer: %w", err)
		}
		e.outlets = append(e.outlets, outlet{to, s})
		e.receivers |= to
		return nil
	}
	if c.URL != "" {
		keys, err := readEventKeys(c)
		if err != nil {
			return fmt.Errorf("read events_secret_file: %w", err)
		}
		n.secrets.eventKeys = nonEmpty(keys...)
		e.webhook = webhook.New(c.URL, "throng/"+n.version, keys)
		if err := open(event.Webhook, e.webhook.Send); err != nil {
			return err
		}
	}
	if c.File != "" {
		f := &linefile.File{Path: c.File, Bytes: c.FileBytes, Keep: c.FilesKept}
		if err := f.Append(nil); err != nil {
			return fmt.Errorf("write to events_file: %w", err)
		}
		write := func(_ context.Context, lines []byte) error { return f.Append(lines) }
		if err := open(event.File, write); err != nil {
			return err
		}
	}
	if len(e.outlets) > 0 {
		e.stream = event.NewStream(event.Options{Types: slot.Events(), Patterns: c.Types,
			Take: e.take, Clock: n.clock, Random: func(b []byte) { rand.Read(b) },
			Receivers: e.receivers, FeatureLevel: n.level})
		n.core.Shards.UseEvents(e.stream)
	}
	return nil
}

// rejectedFileBytes is the size at which the file of rejected events rotates.
const rejectedFileBytes = 64 << 20

// setAside returns a function that appends events to rejected.jsonl in dir. It is used for events
// that their destination has rejected.
func (n *Node) setAside(dir string) func([]byte, error) error {
	f := linefile.File{
		Path: filepath.Join(dir, "rejected.jsonl"), Bytes: rejectedFileBytes, Keep: 1}
	return func(lines []byte, cause error) error {
		if n.diskTight() {
			return errors.New("the disk of the data directory is short of space")
		}
		if err := f.Append(lines); err != nil {
			return err
		}
		n.log.Error("the receiver rejects some events and accepts others: they were set aside",
			"events", bytes.Count(lines, []byte{'\n'}), "file", f.Path, "error", cause)
		return nil
	}
}

// readEventKeys reads the keys that sign webhook requests.
func readEventKeys(c *config.Events) (keys [][]byte, err error) {
	lines, err := secret.ReadLines(c.SecretFile)
	if err != nil {
		return nil, err
	}
	for i, line := range lines {
		key, err := webhook.ParseSecret(line)
		if err != nil {
			return nil, fmt.Errorf("secret %d: %w", i+1, err)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, errors.New("the file has no secret")
	}
	return keys, nil
}

// diskTight reports whether disk space is too low for the event buffers to grow. The buffers stop
// growing well before the node rejects writes, so that buffered events never cause errors for
// players.
func (n *Node) diskTight() bool {
	s := n.space.Stats()
	room := n.space.Reserve().Room()
	return s.Low || s.Full || room.Free < 2*room.Min
}

func (e *events) take(lines []byte) {
	for _, to := range e.outlets {
		to.Take(lines)
	}
}

// metrics adds the metrics of the destinations to r. Unconfigured ones report zeros, so that one
// dashboard fits all nodes.
func (e *events) metrics(r *metrics.Registry) {
	for to := range allReceivers.All() {
		var stats spool.Stats
		for _, o := range e.outlets {
			if o.receiver == to {
				stats = o.Stats()
			}
		}
		kept, age := e.relays.Load().waiting(to)
		stats.Age = max(stats.Age, age)
		labelled := r.With("to", receiverName(to))
		stats.Metrics(labelled)
		labelled.Gauge("throng_events_kept", "Events about deleted accounts and purchases that "+
			"wait in the whole cluster, counted up to 500 of each.", kept)
	}
}

// close closes the destinations. All event producers must have stopped.
func (e *events) close() {
	for _, to := range e.outlets {
		to.Close()
	}
	if e.webhook != nil {
		e.webhook.Close()
	}
}
