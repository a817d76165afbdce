package store

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/s3"
)

// through opens a store whose requests first pass a filter, which returns false if it has answered.
func through(t *testing.T, server *s3.Server, filter func(http.ResponseWriter, *http.Request) bool) *Store {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if filter(w, r) {
			server.Handler().ServeHTTP(w, r)
		}
	}))
	t.Cleanup(proxy.Close)
	return open(t, "s3://my-bucket/"+t.Name()+"?endpoint="+proxy.URL)
}

func refuse(w http.ResponseWriter, status int, code string) bool {
	http.Error(w, fmt.Sprintf("<Error><Code>%s</Code><Message>refused</Message></Error>", code), status)
	return false
}

func save(t *testing.T, s *Store, hour int) Entry {
	t.Helper()
	program.Must(t, s.Save(t.Context(), nameAt(hour, 1), writing([]byte("data")), expecting([]byte("data"))))
	e, err := s.Latest(t.Context())
	if err != nil || e.Name != nameAt(hour, 1) || e.Bytes != 4 {
		t.Fatalf("the latest is %+v, %v", e, err)
	}
	return e
}

// testGoogle gives the library Google's host name, which changes its behaviour, but connects it to the local server.
func testGoogle(t *testing.T, server *s3.Server) {
	s := through(t, server, func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodDelete {
			return true
		}
		server.Handler().ServeHTTP(httptest.NewRecorder(), r)
		return refuse(w, 404, "NoSuchKey") // its answer to a repeated deletion
	})
	b := s.files.(*bucket)
	local := b.client.EndpointURL().Host
	client, err := minio.NewCore("storage.googleapis.com", &minio.Options{BucketLookup: minio.BucketLookupPath,
		Creds: credentials.NewEnvAWS(), Transport: &http.Transport{
			DialContext: func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", local) }}})
	program.Must(t, err)
	b.client = client
	program.Must(t, s.Remove(t.Context(), save(t, s, 1)))
	wantFiles(t, s)
}

func testRetention(t *testing.T, server *s3.Server) {
	for code, status := range map[string]int{"RetentionPolicyNotMet": 403, "ObjectLockedByBucketPolicy": 409} {
		var released atomic.Bool
		s := through(t, server, func(w http.ResponseWriter, r *http.Request) bool {
			return r.Method != http.MethodDelete || released.Load() || refuse(w, status, code)
		})
		wantError(t, s.Save(t.Context(), nameAt(2, 1), writing([]byte("a")), expecting(nil)), "differ")
		if err := s.Remove(t.Context(), save(t, s, 1)); !errors.Is(err, ErrRetained) {
			t.Errorf("%s: got %v", code, err)
		}
		released.Store(true)
		entries, err := s.List(t.Context())
		program.Must(t, err, s.Remove(t.Context(), entries[0]), s.Remove(t.Context(), entries[1]))
		wantFiles(t, s)
	}
}

func testVersions(t *testing.T, server *s3.Server) {
	var deletions atomic.Int32
	ctx, s := t.Context(), through(t, server, func(w http.ResponseWriter, r *http.Request) bool {
		return r.Method != http.MethodDelete || deletions.Add(1) > requestTries || refuse(w, 503, "SlowDown")
	})
	s.files.(*bucket).url.Host = "locked"
	program.Must(t, server.Client.MakeBucket(ctx, "locked", minio.MakeBucketOptions{ObjectLocking: true}))
	save(t, s, 1)
	_, err := s.Check(ctx)
	program.Must(t, err, s.Remove(ctx, save(t, s, 1)))
	for o := range server.Client.ListObjectsIter(ctx, "locked", minio.ListObjectsOptions{WithVersions: true}) {
		t.Errorf("a version of %s is left: %v", o.Key, o.Err)
	}
	program.Must(t,
		server.Client.SetObjectLockConfig(ctx, "locked", new(minio.Compliance), new(uint(1)), new(minio.Days)))
	if err := s.Remove(ctx, save(t, s, 2)); !errors.Is(err, ErrRetained) {
		t.Errorf("removing a locked backup gives %v", err)
	}
	wantFiles(t, s, nameAt(2, 1)) // an earlier release would prune a backup with a marker
	if found, err := s.Check(ctx); err != nil || !strings.Contains(found, "retention lock") {
		t.Errorf("the check gives %q, %v", found, err)
	}
}

// testLostReplies loses the reply to each request that creates an object, and refuses its repetition.
// The server is also down for longer than the library retries.
func testLostReplies(t *testing.T, server *s3.Server) {
	var seen sync.Map
	var parts atomic.Int32
	save(t, through(t, server, func(w http.ResponseWriter, r *http.Request) bool {
		if q := r.URL.Query(); q.Has("partNumber") {
			return parts.Add(1) > 2*requestTries || refuse(w, 503, "SlowDown")
		} else if r.Method != http.MethodPut && !q.Has("uploadId") {
			return true
		} else if _, again := seen.LoadOrStore(r.URL.Path, true); again {
			return refuse(w, 409, "ObjectLockedByBucketPolicy")
		}
		server.Handler().ServeHTTP(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	}), 1)
}

func TestCheckLeavesNoDirectory(t *testing.T) {
	dir := t.TempDir()
	_, err := open(t, filepath.Join(dir, "a", "b")).Check(t.Context())
	if left, _ := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("%v is left: %v", left, err)
	}
}
