package sim

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/shard/host"
)

// TestABackupOfAClusterIsOneMoment takes backups while players join and leave rooms and slots migrate. After each
// restore, the rooms and the sessions must agree on membership.
func TestABackupOfAClusterIsOneMoment(t *testing.T) {
	parallel(t)
	inBubbles(t, 2, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 3})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		w.await(settleWithin, w.unsettled)
		var files [][]byte
		w.busy(func() {
			for range 4 {
				time.Sleep(between(w.chance(), 0, time.Second))
				files = append(files, w.backUp())
			}
		})
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
		for _, b := range files {
			if err := restored(t, w, b); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		}
	})
}

// busy runs f while players join and leave rooms and slots migrate.
func (w *world) busy(f func()) {
	w.injectFaults(time.Hour) // injects nothing; only sets how long the players run
	var all sync.WaitGroup
	for _, p := range w.players {
		all.Go(func() {
			for w.faulty() && w.failed() == nil {
				if p.connected() || p.connect() {
					kind := []grid.Kind{session.KindTrack, session.KindUntrack}[p.rand.IntN(2)]
					p.track(kind, p.rooms[p.rand.IntN(rooms)])
				}
				time.Sleep(time.Millisecond)
			}
		})
	}
	all.Go(func() {
		for r := w.chance(); w.faulty(); time.Sleep(time.Second) {
			sendSlots(w, nil, 0, r)
		}
	})
	f()
	w.injectFaults(0)
	all.Wait()
}

// backUp takes a backup through a random node, delaying its messages to one other node.
func (w *world) backUp() []byte {
	order := w.chance().Perm(len(w.nodes))
	from, late := w.nodes[order[0]], w.nodes[order[1]]
	w.net.setLate(from.addr, late.addr, 200*time.Millisecond)
	defer w.net.setLate(from.addr, late.addr, 0)
	at, _ := from.running()
	var b bytes.Buffer
	_, err := at.Cluster.Backup(context.Background(), &b, "v1", nil)
	w.failIf(err != nil, "back up: %v", err)
	return b.Bytes()
}

// restored restores a backup and checks the node after its old sessions have expired.
func restored(t *testing.T, was *world, file []byte) error {
	w := newWorld(t, was.seed, size{1, 1})
	w.archive = was.archive
	r, err := backup.NewReader(bytes.NewReader(file), "backup")
	if err == nil {
		_, err = host.Restore(r, host.RestoreOptions{FS: w.nodes[0].disk.mem, Dir: "data", Clock: clock.Real(),
			Logger: slog.New(slog.DiscardHandler), Secret: func(backup.Secret) error { return nil }})
	}
	if err != nil {
		return err
	}
	go w.net.run()
	w.nodes[0].start()
	time.Sleep(grace + 5*time.Second)
	w.checkRestoredRooms()
	w.close()
	return w.failed()
}

// checkRestoredRooms fails unless the rooms and the sessions agree on membership.
func (w *world) checkRestoredRooms() {
	for n := range rooms {
		var want []grid.SessionID
		for _, p := range w.players {
			sessions, ok := p.sessions()
			w.failIf(!ok, "the sessions of %v cannot be read", p.user)
			for _, s := range sessions {
				if slices.Contains(s.Keys, roomKey(n)) {
					want = append(want, s.ID)
				}
			}
		}
		got, ok := w.players[0].present(roomKey(n))
		w.failIf(!ok || fmt.Sprint(got) != fmt.Sprint(want),
			"in room %d are the sessions %v, and %v say that they are", n, got, want)
	}
}

// TestABackupHoldsUpNobody checks that neither a slow backup client nor a hung node blocks writes.
func TestABackupHoldsUpNobody(t *testing.T) {
	parallel(t)
	inBubble(t, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 3})
		w.calm = true // frequent sweeps would take most of the CPU time of this long, idle run
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		w.failIf(!w.newClient(1, newNumbers(1)).create(), "the boards could not be created")
		w.await(settleWithin, w.unsettled)
		at, _ := w.nodes[0].running()
		began := time.Now()
		_, err := at.Cluster.Backup(context.Background(), slowWriter{}, "v1", nil)
		w.failIf(err != nil || time.Since(began) < 3*time.Minute, "the backup ended after %v: %v",
			time.Since(began), err)

		w.net.setPaused(w.nodes[2].addr, true)
		time.Sleep(2 * time.Second) // let other nodes take over the paused node's shards
		c := w.newClient(2, newNumbers(2))
		w.failIf(!c.create(), "no write succeeds without a node")
		ended := make(chan error, 1)
		go func() {
			_, err := at.Cluster.Backup(context.Background(), io.Discard, "v1", nil)
			ended <- err
		}()
		for len(ended) == 0 {
			began := time.Now()
			w.failIf(!c.create() || time.Since(began) > time.Second/2, "writes took %v while a node hangs and a "+
				"backup is asked for", time.Since(began))
		}
		w.failIf(<-ended == nil, "a backup without a node that may lead a shard")
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}

// slowWriter is a backup client that takes 25 seconds per write.
type slowWriter struct{}

func (slowWriter) Write(b []byte) (int, error) {
	time.Sleep(25 * time.Second)
	return len(b), nil
}
