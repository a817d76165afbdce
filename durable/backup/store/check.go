package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/thronggrid/throng/grid/core/clock"
)

// checkTimeout replaces the caller's context once Check begins to write. It is far below
// StallTimeout, because an operator waits and cannot interrupt it.
const checkTimeout = 15 * time.Second

// Check makes the requests of a backup with a small file, which it removes again. It describes the
// result. A directory that it has to create is removed too. Use a Store of its own.
func (s *Store) Check(ctx context.Context) (found string, err error) {
	if d, is := s.files.(*directory); is {
		for _, dir := range slices.Backward(d.missing()) {
			defer os.Remove(dir)
		}
	}
	b, isBucket := s.files.(*bucket)
	if isBucket {
		b.impatient = true
	}
	if _, err := s.List(ctx); err != nil {
		return "", err
	}
	// The server could finish a cancelled upload after the cleanup.
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), s.clock, checkTimeout)
	defer cancel()
	name := fmt.Sprint("throng-check-", s.clock.Micros())
	err = s.put(ctx, name, func(_ context.Context, w io.Writer) error {
		_, err := io.WriteString(w, name)
		return err
	})
	if err == nil {
		err = s.Read(ctx, name, func(r io.Reader) error {
			if got, err := io.ReadAll(r); err != nil || string(got) != name {
				return fmt.Errorf("read %s: %w", s.Locate(name),
					cmp.Or(err, errors.New("the contents differ")))
			}
			return nil
		})
	}
	if err == nil && isBucket { // give abort something to do; a lock may refuse that
		_, _ = b.client.NewMultipartUpload(ctx, b.url.Host, b.prefix+name, minio.PutObjectOptions{})
	}
	err = cmp.Or(err, s.abort(ctx, name), s.remove(ctx, name)) // cleans up after an error too
	if errors.Is(err, ErrRetained) {
		return "wrote and read " + name + ", which stays because of a retention lock", nil
	} else if err == nil && isBucket && b.hid {
		return "wrote, read and hid a file; old versions need a lifecycle rule", nil
	}
	return "wrote, read and deleted a file", err
}

// missing returns the directory and its parents, as far as they do not exist.
func (d *directory) missing() (all []string) {
	for dir := filepath.Clean(d.path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
			all = append(all, dir)
		}
	}
	return all
}
