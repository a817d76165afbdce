package nemesis

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/client"
)

const (
	markerName = "nemesis/markers"
	// skipsChange names the planted bug that leaves a change out of an incremental checkpoint.
	skipsChange = "skip-change"
)

var errMarker = errors.New("an acknowledged status is missing")

// ReadCheckpoint returns the encodings of the given slots in a database's latest checkpoint.
type ReadCheckpoint func(ctx context.Context, url string, slots []grid.Slot) ([]bytes.Buffer, error)

// markerLoad is a workload that checks outbox messages and incremental checkpoints. One player is
// on many streams, and sets a new status (a marker) on each at most once in a round. A marker
// reaches its stream's slot as a single outbox message, and no later write hides its loss.
type markerLoad struct {
	streams [64]*client.Stream
	want    []string // this round's marker for each stream so far, or "" if the write failed
	serial  int
	read    ReadCheckpoint
}

func markerStream(i int) string { return fmt.Sprint(markerName, "/", i) }

func markerKey(i int) []byte { return grid.AppendKey(nil, grid.StreamCustom, markerStream(i)) }

func newMarkerLoad(ctx context.Context, w *world, read ReadCheckpoint) (*markerLoad, error) {
	c, err := w.Players.Dial(ctx, 0, "nemesis-marker")
	if err != nil {
		return nil, err
	}
	m := &markerLoad{read: read}
	return m, load.Each(ctx, len(m.streams), 8, func(i int) (err error) {
		m.streams[i], err = c.Track(ctx, markerStream(i), "")
		return err
	})
}

// write sets a marker on the next stream.
func (m *markerLoad) write(ctx context.Context, _ *rand.Rand) error {
	if len(m.want) == len(m.streams) {
		return nil
	}
	m.serial++
	marker := fmt.Sprint("marker ", m.serial)
	err := m.streams[len(m.want)].SetStatus(ctx, marker)
	if err != nil {
		marker = ""
	}
	m.want = append(m.want, marker)
	return err
}

// check waits until the streams show the round's markers. If there is a database, a new checkpoint
// must then have the markers too.
func (m *markerLoad) check(ctx context.Context, w *world) (v verdict, err error) {
	var last error
	process.Poll(ctx, deliveryTimeout, 200*time.Millisecond, func() bool {
		ctx, cancel := context.WithTimeout(ctx, createTimeout)
		defer cancel()
		last = m.compare("the cluster", func(i int) (presence.ListReply, error) {
			return m.streams[i].Presences(ctx, 0, 0)
		})
		if last == nil && w.database != nil && m.read != nil {
			last = m.checkCheckpoint(ctx, w)
		}
		return last == nil
	})
	if m.want = nil; !errors.Is(last, errMarker) {
		return v, last
	}
	v.lose("%v", last)
	return v, nil
}

// compare checks the round's markers against the members that list returns for each stream.
func (m *markerLoad) compare(where string, list func(int) (presence.ListReply, error)) error {
	for i, want := range m.want {
		page, err := list(i)
		if err != nil {
			return fmt.Errorf("read %s from %s: %w", markerStream(i), where, err)
		}
		found := want == ""
		for _, member := range page.Members {
			found = found || member.Status == want
		}
		if !found {
			return fmt.Errorf("%s: %w from %s: %s", markerStream(i), errMarker, where, want)
		}
	}
	return nil
}

// checkCheckpoint has the cluster write a checkpoint, and reads the markers from the database.
func (m *markerLoad) checkCheckpoint(ctx context.Context, w *world) error {
	if err := order(ctx, w.Cluster.Nodes[0], "checkpoint", "now"); err != nil {
		return err
	}
	var slots []grid.Slot
	for i := range m.want {
		slots = append(slots, grid.SlotOf(markerKey(i)))
	}
	encoded, err := m.read(ctx, w.database.URL(), slots)
	if err != nil {
		return fmt.Errorf("read the checkpoint: %w", err)
	}
	return m.compare("the checkpoint", func(i int) (none presence.ListReply, _ error) {
		query := pack.AppendBytes(pack.AppendArray(nil, 3), markerKey(i)) // [key, after, limit]
		query = pack.AppendUint(pack.AppendNil(query), presence.PageMembersMax)
		s, err := slot.Decode(pack.NewDecoder(&encoded[i]))
		if err != nil {
			return none, err
		}
		reply, err := s.Query(presence.KindList, query, nil)
		if err != nil {
			return none, err
		}
		return presence.DecodeListReply(new(pack.NewCursor(reply)))
	})
}
