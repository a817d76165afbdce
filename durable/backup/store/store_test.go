package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/s3"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

func open(t *testing.T, location string) *Store {
	t.Helper()
	s, err := Open(location, clock.Real())
	program.Must(t, err)
	return s
}

func nameAt(hour int, cluster byte) string {
	return Name(time.Date(2026, 3, 1, hour, 0, 0, 0, time.UTC), grid.ID{cluster})
}

func writing(data []byte) func(context.Context, io.Writer) error {
	return func(_ context.Context, w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

func expecting(want []byte) func(io.Reader) error {
	return func(r io.Reader) error {
		got, err := io.ReadAll(r)
		if err == nil && !bytes.Equal(got, want) {
			err = errors.New("the contents differ")
		}
		return err
	}
}

func wantFiles(t *testing.T, s *Store, want ...string) {
	t.Helper()
	var got []string
	program.Must(t, s.files.list(t.Context(), func(name string, _ int64) { got = append(got, name) }))
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("the store has %q, want %q", got, want)
	}
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got the error %v, want one with %q", err, part)
		}
	}
}

// testStore checks an empty store. leave simulates a crash in the middle of a put, and left reports whether the remains
// are still there.
func testStore(t *testing.T, s *Store, leave func(name string), left func(name string) bool) {
	ctx, first, second := t.Context(), nameAt(1, 1), nameAt(2, 1)
	_, err := s.Latest(ctx)
	wantError(t, err, "no finished scheduled backup")

	large := make([]byte, PartBytes+1000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(large)
	program.Must(t, s.Save(ctx, first, writing(large), func(r io.Reader) error {
		err := expecting(large)(r)
		if _, early := s.Latest(ctx); early == nil {
			t.Error("the backup counts before it is verified")
		}
		return err
	}))

	broken := errors.New("broken")
	err = s.Save(ctx, second, func(_ context.Context, w io.Writer) error {
		_, _ = w.Write(large)
		return broken
	}, expecting(large))
	wantError(t, err, "broken")
	wantError(t, s.Save(ctx, second, writing([]byte("a")), expecting([]byte("b"))), "the contents differ")
	if wantFiles(t, s, first); left(second) {
		t.Error("a failed upload was left behind")
	}

	others := []string{first + ".copy", "notes.txt", "today.throng"}
	for _, name := range append(others, second+unfinished) {
		program.Must(t, s.files.put(ctx, name, strings.NewReader("x")))
	}
	leave(second)
	entries, err := s.List(ctx)
	if err != nil || len(entries) != 2 || entries[0].Unfinished || !entries[1].Unfinished || !left(second) {
		t.Fatalf("listed %+v, %v", entries, err)
	}
	want := Entry{Name: first, Taken: time.Date(2026, 3, 1, 1, 0, 0, 0, time.UTC), Cluster: grid.ID{1}.String(),
		Bytes: int64(len(large))}
	if latest, err := s.Latest(ctx); err != nil || latest != want {
		t.Errorf("the latest is %+v, %v; want %+v", latest, err, want)
	}
	program.Must(t, s.Remove(ctx, entries[1]))
	if wantFiles(t, s, append([]string{first}, others...)...); left(second) {
		t.Error("an interrupted upload was left behind")
	}

	program.Must(t, s.Save(ctx, nameAt(3, 2), writing([]byte("a")), expecting([]byte("a"))))
	_, err = s.Latest(ctx)
	wantError(t, err, "2 clusters", s.Locate(first), s.Locate(nameAt(3, 2)))
	if s.Read(ctx, second, expecting(nil)) == nil {
		t.Error("a missing file was read")
	}
}

func TestDiscardRemovesOnlyThePrefix(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a-1.throng", "a-2.throng.partial", "a-2.throng.unfinished", "b-1.throng"} {
		program.Must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	s := open(t, dir)
	program.Must(t, s.Discard(t.Context(), "a-"))
	wantFiles(t, s, "b-1.throng")
}

func TestDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	testStore(t, open(t, dir),
		func(name string) { program.Must(t, os.WriteFile(filepath.Join(dir, name+partial), nil, 0o600)) },
		func(name string) bool {
			_, err := os.Stat(filepath.Join(dir, name+partial))
			return err == nil
		})
	if info, err := os.Stat(filepath.Join(dir, nameAt(1, 1))); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("a backup with keys must be private: %v, %v", info, err)
	}
}

func TestS3(t *testing.T) {
	server := s3.Start(t)
	server.Setenv(t)
	for name, test := range map[string]func(*testing.T, *s3.Server){"Google": testGoogle, "Retention": testRetention,
		"Versions": testVersions, "LostReplies": testLostReplies} {
		t.Run(name, func(t *testing.T) { test(t, server) })
	}
	core, ctx := minio.Core{Client: server.Client}, t.Context()
	neighbour := open(t, "s3://my-bucket/a game2")
	program.Must(t, neighbour.Save(ctx, nameAt(9, 9), writing([]byte("a")), expecting([]byte("a"))))
	testStore(t, open(t, "s3://my-bucket/a game?endpoint="+server.Endpoint),
		func(name string) {
			_, err := core.NewMultipartUpload(ctx, s3.Bucket, "a game/"+name, minio.PutObjectOptions{})
			program.Must(t, err)
		},
		func(name string) bool {
			found, err := core.ListMultipartUploads(ctx, s3.Bucket, "a game/"+name, "", "", "", 10)
			program.Must(t, err)
			return len(found.Uploads) > 0
		})

	location, name := Split(neighbour.Locate(nameAt(9, 9)))
	program.Must(t, open(t, location).Read(ctx, name, expecting([]byte("a"))))
	if entries, err := open(t, "s3://my-bucket").List(ctx); err != nil || len(entries) > 0 {
		t.Errorf("the bucket's root has %v, %v", entries, err)
	}
	_, err := open(t, "s3://no-bucket").List(ctx)
	wantError(t, err, "s3://no-bucket", "bucket does not exist")
	_, err = open(t, "s3://my-bucket?endpoint=http://"+program.FreeAddr(t)).List(ctx)
	wantError(t, err, "connection refused")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "mistyped-secret")
	_, err = open(t, "s3://my-bucket").List(ctx)
	if wantError(t, err, "signature"); strings.Contains(err.Error(), "mistyped") {
		t.Errorf("the error has the secret: %v", err)
	}
}

// hung is a directory whose writes of backups block, whatever their context, until it is closed.
type hung struct {
	*directory
	released chan struct{}
}

func (h hung) put(ctx context.Context, name string, r io.Reader) error {
	if !strings.HasSuffix(name, unfinished) {
		<-h.released
	}
	return h.directory.put(ctx, name, r)
}

func TestHungStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, released := open(t, t.TempDir()), make(chan struct{})
		s.files = hung{s.files.(*directory), released}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		err := s.Save(ctx, nameAt(1, 1), writing([]byte("a")), expecting([]byte("a")))
		if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != time.Second+cleanupTimeout {
			t.Errorf("a cancelled Save returned %v after %v", err, took)
		}
		if _, err := s.List(t.Context()); !errors.Is(err, errStalled) {
			t.Errorf("List returned %v", err)
		}
		close(released)
		if entries, err := s.List(t.Context()); err != nil || len(entries) != 1 || !entries[0].Unfinished {
			t.Errorf("after recovering, the store has %+v, %v", entries, err)
		}
	})
}

func TestSlowBackupIsNotStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, t.TempDir())
		program.Must(t, s.Save(t.Context(), nameAt(1, 1), func(_ context.Context, w io.Writer) error {
			for range 5 {
				time.Sleep(StallTimeout / 2)
				if _, err := io.WriteString(w, "a"); err != nil {
					return err
				}
			}
			return nil
		}, expecting([]byte("aaaaa"))))
	})
}

func TestAFutureBackupIsNotTheLatest(t *testing.T) {
	s, ctx, data := open(t, t.TempDir()), t.Context(), []byte("a")
	good, future := nameAt(1, 1), Name(time.Now().AddDate(1, 0, 0), grid.ID{1})
	for _, name := range []string{good, future} {
		program.Must(t, s.Save(ctx, name, writing(data), expecting(data)))
	}
	_, err := s.Latest(ctx)
	wantError(t, err, s.Locate(future), s.Locate(good))
}
