package restore_test

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/durable/recordtest/s3"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/storage"
)

// breaker closes a connection after each 7 MiB that it has relayed in one direction, as long as breaks are left.
type breaker struct{ left, bytes atomic.Int64 }

func (b *breaker) Write(p []byte) (int, error) {
	if b.left.Load() > 0 && b.bytes.Add(int64(len(p))) > 7<<20 {
		b.bytes.Store(0)
		b.left.Add(-1)
		return 0, io.ErrClosedPipe
	}
	return len(p), nil
}

func (b *breaker) relay(to, from net.Conn) {
	_, _ = io.Copy(io.MultiWriter(b, to), from)
	_, _ = to.Close(), from.Close()
}

func TestBackupThroughBreakingConnections(t *testing.T) {
	server, up, down := s3.Start(t), new(breaker), new(breaker)
	server.Setenv(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	program.Must(t, err)
	defer l.Close()
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			if bucket, err := net.Dial("tcp", server.Client.EndpointURL().Host); err == nil {
				go up.relay(bucket, client)
				go down.relay(client, bucket)
			}
		}
	}()
	url, dir, ctx := "s3://my-bucket/game?endpoint=http://"+l.Addr().String(), t.TempDir(), t.Context()
	var saves []storage.Object
	t.Run("play", func(t *testing.T) {
		backend, data := program.DialBackend(t, program.Serve(t, dir), dir), make([]byte, 40<<10)
		for i := range 850 {
			rand.Read(data)
			saves = append(saves, storage.Object{Collection: "saves", Key: fmt.Sprint(i), Owner: grid.ID{1},
				Value: `{"x":"` + base64.StdEncoding.EncodeToString(data) + `"}`})
			_, err := backend.WriteObjects(ctx, saves[i])
			program.Must(t, err)
		}
	})
	up.left.Store(2)
	down.left.Store(2)
	_, admin := program.ServeHTTP(t, dir, "--backup-url", url)
	var m map[string]float64
	program.Eventually(t, "the backup is taken", func() bool {
		m = program.Scrape(t, admin).Values
		return !math.IsInf(m["throng_backup_age_seconds"], 1)
	})
	down.left.Add(2)
	restored := filepath.Join(t.TempDir(), "data")
	t.Logf("%s", program.Run(t, "restore", "--data-dir", restored, url))
	var listed []struct{ Bytes int }
	program.Must(t, json.Unmarshal(program.Run(t, "backup", "list", url, "-o", "json"), &listed))
	const want = "3 parts, 2 broken uploads, 4 broken downloads, 0 failed backups"
	got := fmt.Sprintf("%d parts, %d broken uploads, %d broken downloads, %v failed backups",
		listed[0].Bytes/store.PartBytes+1, 2-up.left.Load(), 4-down.left.Load(), m["throng_backup_failures_total"])
	if t.Log(got); got != want {
		t.Errorf("want %s", want)
	}
	backend := program.DialBackend(t, program.Serve(t, restored), restored)
	for _, o := range saves {
		found, err := backend.ReadObjects(ctx, storage.ObjectID{Collection: o.Collection, Key: o.Key, Owner: o.Owner})
		if err != nil || len(found) != 1 || found[0].Value != o.Value {
			t.Fatalf("the save %s was not restored: %v", o.Key, err)
		}
	}
}
